// Package fault makes responses invalid, late or incomplete, to test how Kafka clients
// react. Rules select requests and describe the fault:
//
//	rules, err := fault.ReadRules("rules.jsonl")            or []fault.Rule{...}
//	compiled, err := fault.Compile(codec, versions, rules)
//	f := compiled.Match(request, node)                      nil if no rule matches
//	delivery, err := f.Apply(response)
//	err = sender.Send(ctx, delivery)
//
// It works on frames and does not depend on who responds, a real broker or a fake one
// such as package mock.
//
// # Rules
//
// A rule file contains JSON objects, one per line or formatted freely, or arrays of
// them. The first rule that matches a request decides. The keys have the names of the
// fields of [Rule]:
//
//	which requests, by all given keys
//	api            name or key of an API; default: any
//	versions       "3", "0-4" or "2+"
//	clientId       client id in the request header
//	request        fields that the body must have; an array must have an element for
//	               each one given, in any order
//	nth            first matching request, from 1; the only one without times and every
//	times          number of requests
//	every          only every second, third, ... request
//	chance         probability, such as 0.1; seed selects other requests
//
//	content of the response
//	answer         node (default: the response without the rule), mirror (what the
//	               request asked for, without errors), defaults, or a sample: smallest,
//	               full, edge:max, random:SEED, … (see package sample)
//	body           the whole body in Kafka's JSON form, or "@FILE", relative to the
//	               folder of the rules; missing fields have their default
//	error          name or number of an error code, for all error codes in arrays or,
//	               if there are none, that of the body; changes the default of answer
//	               to mirror, because a node does not process what it refuses;
//	               records are then empty and not null, as in Kafka
//	set            {"path": value, ...}: single values, set after all of the above;
//	               a path is topics[*].partitions[0].leaderId, with the names of the JSON
//
//	its bytes
//	version        encode the body in this version
//	headerVersion  response header 0 or 1
//	headerTags     tagged fields of the header, [{"tag":7,"data":"base64"}]
//	correlationId  a different correlation id
//	truncate       remove bytes from the end; the size field matches
//	trailing       hex digits of bytes to add at the end; the size field matches
//	flip           number of bits to invert after the size field; see seed
//	seed           selects the bits to invert
//	size           value of the size field
//	sizeDelta      added to the value of the size field
//	raw            hex digits to send instead of the frame
//
//	how it is sent
//	delay          time before the first byte, "250ms"
//	silence        true: send nothing and keep the connection open
//	disconnect     close the connection before or after the response, or after this
//	               number of bytes
//	split          bytes per write
//	pause          time between writes, "5ms"
//	repeat         number of additional copies
//	swap           true: send it after the next response
//
// nth, times and every count the requests that match all other keys and no earlier
// rule, and that chance has selected. Unknown tagged fields are _taggedFields in any struct, as in package jsonform,
// but in any order. Error codes can be given by name wherever a value is expected. A
// node still processes the request if a rule only suppresses or cuts the response, as
// when a response is lost; use "answer":"mirror" to prevent that.
//
// # Values from the request
//
// Strings in body and set can contain ${PATH}. A string that is just that becomes the
// value at the path, which can be a number or a struct. Paths begin with request,
// header (clientId, correlationId, apiKey, apiVersion) or node (id, host, port,
// clusterId). An array element {"$each": "PATH", ...} is repeated for each element at
// the path, which is ${item} inside it; with "$value" it becomes a plain value instead
// of a struct. A path without a value is an error of Apply.
//
//	{"api":"Metadata","body":{"topics":[{"$each":"request.topics","name":"${item.name}","errorCode":"LEADER_NOT_AVAILABLE"}]}}
//
// # Examples
//
//	{"api":"Produce","times":2,"error":"NOT_LEADER_OR_FOLLOWER"}       does the client retry?
//	{"api":"Produce","nth":1,"disconnect":"before"}                    the response is lost, the records are not
//	{"api":"Fetch","nth":3,"split":1,"pause":"1ms"}                    byte by byte
//	{"api":"Fetch","every":5,"disconnect":"40"}                        in the middle of a response
//	{"api":"Metadata","set":{"brokers[*].port":1}}                     a single invalid field
//	{"api":"ApiVersions","versions":"4+","answer":"node","error":35,"version":0}   an older node
//	{"clientId":"slow","delay":"2s"}                                   all responses to one client
//	{"api":"Metadata","headerVersion":0}                               tagged fields are missing in the header
//	{"api":"Metadata","sizeDelta":1}                                   the client waits for another byte
//	{"api":"Metadata","set":{"topics[*]._taggedFields":[{"tag":1000,"data":"AQI="}]}}
//
// # Guarantees
//
// Compile and ReadRules report unknown APIs, errors, fields and keys with their place.
// A response keeps the bytes that no rule is about: only a change of its content
// encodes it again. The result depends only on the rules, the requests and the
// responses.
//
// # Design
//
// Faults apply to frames. The package does not depend on the fake broker, so that the same
// rules can apply to the responses of a real one.
package fault
