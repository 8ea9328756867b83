#include "sim/host/supervisor/tracing/x86_64_decoder.hpp"

namespace snowflk::supervisor::cpu {
namespace {

// What follows each opcode, in rows of 16:
//
//   .  nothing                        m  a ModRM operand
//   1  one byte, likewise 2, 3, 4, 8  M  that, and one byte
//   z  two or four bytes              Z  that, and two or four bytes
//   v  two, four or eight bytes       t  that, and for TEST an immediate
//   p  an opcode: this is a prefix    e  an opcode of another table
//   x  (an invalid opcode)
constexpr std::string_view kOneByteOpcodes =
    "mmmm1zxxmmmm1zxe"
    "mmmm1zxxmmmm1zxx"
    "mmmm1zpxmmmm1zpx"
    "mmmm1zpxmmmm1zpx"
    "pppppppppppppppp"
    "................"
    "xxemppppzZ1M...."
    "1111111111111111"
    "MZxMmmmmmmmmmmmm"
    "..........x....."
    "8888....1z......"
    "11111111vvvvvvvv"
    "MM2.eeMZ3.2..1x."
    "mmmmxxx.mmmmmmmm"
    "1111111144x1...."
    "p.pp..tt......mm";
constexpr std::string_view kOpcodesAfter0f =
    "mmmmx.....x.xm.M"
    "mmmmmmmmmmmmmmmm"
    "mmmmxxxxmmmmmmmm"
    "......x.exexxxxx"
    "mmmmmmmmmmmmmmmm"
    "mmmmmmmmmmmmmmmm"
    "mmmmmmmmmmmmmmmm"
    "MMMMmmm.mmxxmmmm"
    "4444444444444444"
    "mmmmmmmmmmmmmmmm"
    "...mMmxx...mMmmm"
    "mmmmmmmmmmMmmmmm"
    "mmMmMMMm........"
    "mmmmmmmmmmmmmmmm"
    "mmmmmmmmmmmmmmmm"
    "mmmmmmmmmmmmmmmm";

class Decoder {
 public:
  explicit Decoder(std::string_view code) : code_(code) {}
  [[nodiscard]] std::size_t offset() const { return offset_; }

  /// Returns false for an instruction that it does not know.
  bool skip_instruction() {
    std::size_t operand_size = 4;
    unsigned opcode = next();
    for (; kOneByteOpcodes[opcode] == 'p'; opcode = next()) {
      if (opcode == 0x66) operand_size = 2;
      if ((opcode & 0xf8) == 0x48) operand_size = 8;
    }
    const std::size_t immediate_size = operand_size == 2 ? 2 : 4;
    const char form =
        kOneByteOpcodes[opcode] == 'e' ? follow_escape(opcode) : kOneByteOpcodes[opcode];
    const bool has_modrm = std::string_view{"mMZt"}.contains(form);
    const unsigned operation = has_modrm ? skip_modrm() : 0;
    if (form == 'M') offset_ += 1;
    if (form == 'z' || form == 'Z') offset_ += immediate_size;
    if (form == 'v') offset_ += operand_size;
    if (form == 't' && operation <= 1) offset_ += opcode == 0xf6 ? 1 : immediate_size;
    if (form >= '1' && form <= '8') offset_ += static_cast<std::size_t>(form - '0');
    return form != 'x' && form != 'e';
  }

 private:
  unsigned next() {
    const std::size_t at = offset_++;
    return at < code_.size() ? static_cast<unsigned char>(code_[at]) : 0;
  }

  char follow_escape(unsigned escape) {
    unsigned table = 1;
    if (escape == 0x0f) {
      const unsigned opcode = next();
      if (kOpcodesAfter0f[opcode] != 'e') return kOpcodesAfter0f[opcode];
      table = opcode == 0x38 ? 2 : 3;
    } else {  // VEX with two or three bytes, or EVEX with four
      if (escape != 0xc5) table = next() & (escape == 0xc4 ? 0x1f : 0x07);
      offset_ += escape == 0x62 ? 2 : 1;
    }
    const unsigned opcode = next();
    if (table == 1) return kOpcodesAfter0f[opcode];
    if (table == 2) return 'm';
    return table == 3 ? 'M' : 'x';
  }

  /// Returns the middle field, which for some opcodes selects the operation.
  unsigned skip_modrm() {
    const unsigned modrm = next();
    const unsigned mode = modrm >> 6;
    const unsigned base = mode != 3 && (modrm & 7) == 4 ? next() & 7 : modrm & 7;
    if (mode == 1) offset_ += 1;
    if (mode == 2 || (mode == 0 && base == 5)) offset_ += 4;
    return modrm >> 3 & 7;
  }

  std::string_view code_;
  std::size_t offset_ = 0;
};

}  // namespace

std::vector<std::size_t> find_calls(std::string_view function) {
  std::vector<std::size_t> offsets;
  Decoder decoder{function};
  while (decoder.offset() < function.size()) {
    if (function[decoder.offset()] == '\xe8') offsets.push_back(decoder.offset());
    if (!decoder.skip_instruction()) return {};
  }
  if (decoder.offset() != function.size()) return {};
  return offsets;
}

}  // namespace snowflk::supervisor::cpu
