package row

import "testing"

func TestQuotesAreAddedToWords(t *testing.T) {
	for text, want := range map[string]string{
		`key == order-1411`:                      `key == "order-1411"`,
		`value.user.id != user-7 && key==7f3a-b`: `value.user.id != "user-7" && key=="7f3a-b"`,
		`api==Produce && topic startsWith ord`:   `api=="Produce" && topic startsWith "ord"`,
		`producer == a-b || host != 10.0.0.1`:    `producer == "a-b" || host != "10.0.0.1"`,
		`topic:orders`:                           `topic == "orders" || "topic:orders"`,
		`key:order-1411`:                         `key == "order-1411" || "key:order-1411"`,
	} {
		if got := quoteBare(text); got != want {
			t.Errorf("%s becomes %s", text, got)
		}
	}
	for _, text := range []string{
		`key == nil`, `key == 12`, `value.n == 1e3`, `value.n == 0x1f`, `value.n == offset-1`, `key == value.id`, `key == clientId`, `value.size == 2kB`,
		`key == lower("A")`, `"key == a"`, `let a = "x"; key == a`, `value.ok == true`, `version == two`, `request.topic == a`, `user:7`,
	} {
		if got := quoteBare(text); got != text {
			t.Errorf("%s becomes %s", text, got)
		}
	}
}
