# Writes the source OUTPUT, whose snowflk::host::FUNCTION() returns the bytes of the file INPUT.
file(READ ${INPUT} bytes HEX)
string(REGEX REPLACE ".." "\\\\x\\0" bytes "${bytes}")
file(WRITE ${OUTPUT} "#pragma GCC diagnostic ignored \"-Woverlength-strings\"
#include <string_view>
namespace snowflk::host {
using namespace std::string_view_literals;
std::string_view ${FUNCTION}() { return \"${bytes}\"sv; }
}
")
