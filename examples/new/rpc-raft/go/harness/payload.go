//go:build go1.22

package harness

import (
	"bytes"
	"encoding/gob"
	"log"
	"reflect"
)

// pack builds a message with the arguments or the result of a call. JSON is fast and readable in a
// story, but it loses the type of a value in an interface. For those, the message also has the
// course's own encoding.
func pack(kind string, value any) body {
	content := body{Type: kind, Arguments: encode(value)}
	if hasTypedInterface(reflect.ValueOf(value)) {
		var buffer bytes.Buffer
		if err := gob.NewEncoder(&buffer).Encode(value); err != nil {
			log.Fatalf("cannot encode %T: %v", value, err)
		}
		content.Gob = buffer.Bytes()
	}
	return content
}

func unpack(content body, value any) {
	if content.Gob == nil {
		decode(content.Arguments, value)
	} else if err := gob.NewDecoder(bytes.NewReader(content.Gob)).Decode(value); err != nil {
		log.Fatalf("cannot decode %s as %T: %v", content.Arguments, value, err)
	}
}

// hasTypedInterface reports whether an interface within the value holds anything but a string.
func hasTypedInterface(value reflect.Value) bool {
	switch value.Kind() {
	case reflect.Interface:
		return !value.IsNil() && value.Elem().Type() != reflect.TypeFor[string]()
	case reflect.Pointer:
		return hasTypedInterface(value.Elem())
	case reflect.Struct:
		for at := range value.NumField() {
			if field := value.Field(at); field.CanInterface() && hasTypedInterface(field) {
				return true
			}
		}
	case reflect.Slice, reflect.Array:
		for at := range value.Len() {
			if hasTypedInterface(value.Index(at)) {
				return true
			}
		}
	case reflect.Map:
		for entry := value.MapRange(); entry.Next(); {
			if hasTypedInterface(entry.Value()) {
				return true
			}
		}
	}
	return false
}
