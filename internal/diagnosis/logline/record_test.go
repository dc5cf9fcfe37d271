package logline

import (
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	failedValue = "RecordDeserializationException: Error deserializing VALUE for partition bags-3 at offset 36. If needed, please seek past the record to continue consumption."
	notJSON     = "JsonParseException: Unrecognized token 'BSM': was expecting (JSON String, Number, Array, Object or token 'null', 'true' or 'false')"
)

// crash returns the log of a Java consumer that closes its client, and then exits with an exception and its reason.
func crash(exception, reason string) string {
	const client = " [main] [Consumer clientId=a, groupId=billing] "
	return "2027-01-02 05:37:21.776 ERROR" + client + "Value Deserializers with error: Deserializers{keyDeserializer=a.StringDeserializer@63ec, valueDeserializer=App$Json@3104}\n" +
		strings.Repeat("2027-01-02 05:37:21.942 INFO [main] org.apache.kafka.common.metrics.Metrics - Closing reporter\n", 9) +
		`Exception in thread "main" org.apache.kafka.common.errors.` + exception + "\n\tat App.main(App.java:5)\nCaused by: a." + reason
}

func TestUncaughtExceptionIsOneIncidentAtItsRecord(t *testing.T) {
	explain := explainer()
	for text, want := range map[string]string{
		crash(failedValue, notJSON):                                      "poison-record",
		crash(failedValue, "ZebraException: stripes"):                    "poison-record",
		crash(failedValue, "SerializationException: Unknown magic byte"): "mixed-formats",
		crash(strings.Replace(failedValue, "VALUE", "KEY", 1), notJSON):  "prefix-unexpected",
		failedValue: "poison-record",
		"Error deserializing key/value for partition bags-3 at offset 36":              "poison-record",
		"ERROR No offset was committed\norg.apache.kafka.common.errors." + failedValue: "poison-record",
	} {
		r := explain(text)
		if p := r.Problems[0]; len(r.Incidents()) != 1 || p.ID != want || p.Record != "bags-3 at offset 36" || p.Next.Command != "kscope records ADDR bags/3@36" {
			t.Errorf("%s:\ngot %+v, want only %s at its record", text, r.Problems, want)
		}
	}
	p := explain(crash(failedValue, notJSON)).Problems[0]
	if got, want := p.subject()+": "+p.quote, "bags/3@36, group billing: "+notJSON; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFixIsForTheSoftwareOfTheLog(t *testing.T) {
	const traceback = "Traceback (most recent call last):\n  File \"app.py\", line 15, in <module>\n"
	explain := explainer()
	for text, want := range map[string]string{
		traceback + "json.decoder.JSONDecodeError: Expecting value: line 1 column 1 (char 0)": "If single records fail, catch the error and send them to a dead letter queue (DLQ). " +
			"If all do, read them in the format that the producer writes.",
		"<Error> StorageKafka (orders): Cannot parse input":                          "Set kafka_format to the format of the producer.",
		"E! [inputs.kafka_consumer] Error in plugin: metric parse error":             "Set data_format to the format of the producer.",
		"error kafkareceiver/kafka_receiver.go:1 failed to unmarshal message":        "Set encoding of the receiver to the format of the producer.",
		"Confluent.Kafka.ConsumeException: Local: Value deserialization error":       "Print the inner exception. In .NET, the reason is in InnerException.",
		"KafkaError{code=_VALUE_DESERIALIZATION,val=-159}":                           "Print the inner exception. In Python, the reason is in __cause__, or after str=.",
		"ERROR io.confluent.kafka.serializers.Zebra: Error serializing Avro message": "Print the inner exception.",
	} {
		first, rest, _ := strings.Cut(want, ". ")
		if r := explain(text); len(r.Problems) == 0 || !strings.HasPrefix(r.Problems[0].fix, first) || !strings.Contains(r.Problems[0].fix, rest) {
			t.Errorf("%s:\ngot %+v, want the fix %q", text, r.Problems, want)
		}
	}
}

func TestTracebackTakesItsSpanAndGroupFromOtherLines(t *testing.T) {
	const traceback = "Traceback (most recent call last):\n  File \"app.py\", line 8, in <module>\nKeyError: 'total'\n"
	text := ""
	for _, at := range []string{"10:00", "10:01", "10:04"} {
		text += "2027-01-02 " + at + ":00,000 INFO kafka.coordinator Successfully joined group billing <Generation 1>\n" + traceback
	}
	text += "2027-01-02 10:09:00,000 INFO [GroupCoordinator 1]: Preparing to rebalance group audit\n"
	all := explainer()(text).Incidents()
	if len(all) != 1 || all[0].Root().Log.Values.Span != 4*time.Minute || !slices.Equal(all[0].Root().Log.Groups, []string{"billing"}) {
		t.Errorf("got %+v", all.Rows())
	}
}

func TestTracebackAfterEmptyLineEndsTheProcess(t *testing.T) {
	const traceback = "Traceback (most recent call last):\n  File \"app.py\", line 8, in <module>\nRuntimeError: KafkaError{code=NOT_COORDINATOR}\n"
	frames := strings.Repeat("   7: timely::worker::step\n", 80)
	for before, isFatal := range map[string]bool{
		"note: Some details are omitted.\n\n":          true,
		frames + "note: Some details are omitted.\n\n": true,
		"ERROR The handler has failed\n\n":             false,
	} {
		if all := explainer()("starting\n" + before + traceback).Problems; len(all) == 0 || all[0].IsFatal != isFatal {
			t.Errorf("after %q: got %+v", before, all)
		}
	}
}
