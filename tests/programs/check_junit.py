"""Checks a JUnit report, and prints its text. usage: check_junit.py FILE FAILURES ERRORS"""

import sys
from xml.etree import ElementTree

(suite,) = ElementTree.parse(sys.argv[1]).getroot()
for element in suite.iter():
    print(*element.attrib.values(), element.text or "")
assert int(suite.attrib["tests"]) == len(suite.findall("testcase")) > 0
for tag, count in zip(("failure", "error"), sys.argv[2:]):
    assert int(suite.attrib[tag + "s"]) == len(suite.findall("testcase/" + tag)) == int(count)
