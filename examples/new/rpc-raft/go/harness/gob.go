//go:build go1.22

package harness

import (
	"fmt"
	"math"
	"math/bits"
)

// describeGob returns the values in a stream of gob, whatever their types. As in the stream, a
// struct lacks its zero fields. It returns nil for other data, and for more than a story would show.
func describeGob(data []byte) (values []any) {
	if len(data) > 4096 {
		return nil
	}
	defer func() {
		if recover() != nil {
			values = nil
		}
	}()
	reader := gobReader{data, map[int64]gobType{}}
	for len(reader.rest) != 0 {
		values = append(values, reader.message())
	}
	return values
}

// The ids of the built-in types.
const (
	gobBool = 1 + iota
	gobInt
	gobUint
	gobFloat
	gobBytes
	gobString
	_ // complex numbers
	gobInterface
)

// The kinds of other types. Later ones encode themselves as bytes.
const (
	gobArray = iota
	gobSlice
	gobStruct
	gobMap
)

type gobType struct {
	kind  int
	parts []int64  // the types of the fields, or of the key and the element
	names []string // of the fields
}

// gobReader panics on invalid data.
type gobReader struct {
	rest  []byte
	types map[int64]gobType
}

func (reader *gobReader) take(count uint64) []byte {
	taken := reader.rest[:count:len(reader.rest)]
	reader.rest = reader.rest[count:]
	return taken
}

func (reader *gobReader) unsigned() (number uint64) {
	first := reader.take(1)[0]
	if first < 0x80 {
		return uint64(first)
	}
	for _, digit := range reader.take(uint64(-first)) {
		number = number<<8 | uint64(digit)
	}
	return number
}

func (reader *gobReader) signed() int64 {
	number := reader.unsigned()
	return int64(number>>1) ^ -int64(number&1)
}

func (reader *gobReader) text() string { return string(reader.take(reader.unsigned())) }

// fields calls read for each field that a struct has.
func (reader *gobReader) fields(read func(index int)) {
	for index, step := -1, reader.unsigned(); step != 0; step = reader.unsigned() {
		index += int(step)
		read(index)
	}
}

// nameAndID reads the description of a field, or the head of that of a type.
func (reader *gobReader) nameAndID() (name string, id int64) {
	reader.fields(func(index int) {
		if index == 0 {
			name = reader.text()
		} else {
			id = reader.signed()
		}
	})
	return name, id
}

func (reader *gobReader) definition() (defined gobType) {
	reader.fields(func(kind int) {
		defined.kind = kind
		reader.fields(func(index int) {
			if index == 0 {
				reader.nameAndID()
			} else if kind != gobStruct {
				defined.parts = append(defined.parts, reader.signed())
			} else {
				for range reader.unsigned() {
					name, id := reader.nameAndID()
					defined.names, defined.parts = append(defined.names, name), append(defined.parts, id)
				}
			}
		})
	})
	return defined
}

// typeID reads the definitions that precede a value, and the id of its type.
func (reader *gobReader) typeID() int64 {
	id := reader.signed()
	for ; id < 0; id = reader.signed() {
		reader.types[-id] = reader.definition()
		reader.unsigned() // a length
	}
	return id
}

func (reader *gobReader) message() any {
	reader.unsigned() // a length
	return reader.wholeValue(reader.typeID())
}

// wholeValue reads a value that is no part of another. It is sent like the only field of a struct.
func (reader *gobReader) wholeValue(id int64) any {
	if reader.types[id].kind != gobStruct {
		reader.unsigned()
	}
	return reader.value(id)
}

func (reader *gobReader) value(id int64) any {
	switch id {
	case gobBool:
		return reader.unsigned() != 0
	case gobInt:
		return reader.signed()
	case gobUint:
		return reader.unsigned()
	case gobFloat:
		return fmt.Sprint(math.Float64frombits(bits.ReverseBytes64(reader.unsigned())))
	case gobString:
		return reader.text()
	case gobInterface:
		if reader.text() == "" {
			return nil
		}
		id = reader.typeID()
		reader.unsigned() // a length
		return reader.wholeValue(id)
	}
	shape, members := reader.types[id], map[string]any{}
	switch {
	case id == gobBytes || shape.kind > gobMap:
		return fmt.Sprintf("(%d bytes)", len(reader.text()))
	case shape.kind == gobStruct:
		reader.fields(func(index int) { members[shape.names[index]] = reader.value(shape.parts[index]) })
		return members
	case shape.kind == gobMap:
		for range reader.unsigned() {
			key := fmt.Sprint(reader.value(shape.parts[0]))
			members[key] = reader.value(shape.parts[1])
		}
		return members
	}
	elements := []any{}
	for range reader.unsigned() {
		elements = append(elements, reader.value(shape.parts[0]))
	}
	return elements
}
