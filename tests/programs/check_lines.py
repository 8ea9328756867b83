"""Checks each line of the standard input against the schema in the first argument."""

import json
import sys

from jsonschema import Draft202012Validator

schema = json.load(open(sys.argv[1]))
Draft202012Validator.check_schema(schema)
for line in sys.stdin:
    Draft202012Validator(schema).validate(json.loads(line))
