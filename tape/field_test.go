package tape_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/kscope/kscope/tape"
)

// outcome returns the value of a field as text, or its error.
func outcome[T any](value T, err error) string {
	if err != nil {
		return err.Error()
	}
	return fmt.Sprint(value)
}

func TestField(t *testing.T) {
	var tp tape.Tape
	tp.Decode(getLayout(t, 0), unhex(t, "02 0261 03 00000001 00000002 00 01 00"))
	body := tp.Body()
	topics, err := tape.Field[[]tape.Value](body, "topics")
	if err := errors.Join(tp.Check(), err); err != nil || len(topics) != 1 {
		t.Fatalf("%d topics, %v", len(topics), err)
	}
	topic := topics[0]
	for _, tt := range [][2]string{
		{outcome(tape.Field[bool](body, "Ok")), "true"},
		{outcome(tape.Field[string](topic, "Name")), "a"},
		{outcome(tape.Field[[]byte](topic, "Name")), "[97]"},
		{outcome(tape.Field[[]int64](topic, "Partitions")), "[1 2]"},
		{outcome(tape.Field[int64](topic, "Epoch")), "-1"},
		{outcome(tape.Field[int32](topic, "Epoch")), "-1"},
		{outcome(tape.Field[int](topic, "Epoch")), "-1"},
		{outcome(tape.Field[[]int32](topic, "Partitions")), "[1 2]"},
		{outcome(tape.Field[int16](topic, "Epoch")), "field Epoch of type int32 cannot be read as int16"},
		{outcome(tape.Field[uint32](topic, "Epoch")), "field Epoch of type int32 cannot be read as uint32"},
		{outcome(tape.Field[[]int8](topic, "Partitions")), "field Partitions of type []int32 cannot be read as []int8"},
		{outcome(tape.Field[string](body, "Topics[0].Name")), "a"},
		{outcome(tape.Field[int32](body, "topics[0].partitions[1]")), "2"},
		{outcome(tape.Field[int32](body, "Topics[0].Epoch")), "-1"},
		{outcome(tape.Field[string](body.Get("Topics"), "[0].Name")), "a"},
		{outcome(tape.Field[string](body, "Topics[1].Name")), "Topics: Topics has no element 1; its length is 1"},
		{outcome(tape.Field[string](body, "Topics[*].Name")), "Topics: [*] is not the index of one element"},
		{outcome(tape.Field[string](body, "Topics[0].Id")), `Topics[0]: Topic has no field "Id" in version 0`},
		{outcome(tape.Field[bool](body, "Ok[0]")), "Ok: element 0: Ok has the type bool, which is not an array"},
		{outcome(tape.Field[int64](topic, "Epoc")), `Topic has no field "Epoc"; did you mean Epoch?`},
		{outcome(tape.Field[string](topic, "Id")), `Topic has no field "Id" in version 0`},
		{outcome(tape.Field[int64](topic, "Name")), "field Name of type string cannot be read as int64"},
		{outcome(tape.Field[float64](body, "Ok")), "field Ok of type bool cannot be read as float64"},
		{outcome(tape.Field[[]byte](topic, "Epoch")), "field Epoch of type int32 cannot be read as []byte"},
		{outcome(tape.Field[[]string](topic, "Partitions")), "field Partitions of type []int32 cannot be read as []string"},
		{outcome(tape.Field[[]tape.Value](topic, "Name")), "field Name of type string cannot be read as []tape.Value"},
		{outcome(tape.Field[string](body.Get("Topics"), "Name")), "field Name: Topics has the type []Topic, which is not a struct"},
		{outcome(tape.Field[string](body.Get("Topic"), "Name")), "field Name: the value around it does not exist"},
	} {
		if tt[0] != tt[1] {
			t.Errorf("got %s, want %s", tt[0], tt[1])
		}
	}
}

func TestFieldOfTruncatedMessage(t *testing.T) {
	var tp tape.Tape
	tp.Decode(getLayout(t, 0), unhex(t, "02 0561626364 02 0000"))
	if !errors.Is(tp.Check(), tp.Err) || tp.Err == nil {
		t.Fatalf("Check returned %v, Err is %v", tp.Check(), tp.Err)
	}
	_, inside := tape.Field[[]tape.Value](tp.Body(), "Topics")
	_, after := tape.Field[bool](tp.Body(), "Ok")
	if !errors.Is(inside, tp.Err) || !errors.Is(after, tp.Err) {
		t.Errorf("got %v and %v, want %v", inside, after, tp.Err)
	}
	topics, err := tape.Field[tape.Value](tp.Body(), "Topics")
	if got := outcome(tape.Field[string](topics.Index(0), "Name")); err != nil || got != "abcd" {
		t.Errorf("the name before the error is %s, %v", got, err)
	}
}
