// Builds ./node from the harness and the solution that the link ./solution leads to.
//
// The solution is compiled where it is, and is not changed. An overlay shows the Go compiler the
// added files, and the few that must differ.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
)

func must[Value any](value Value, err error) Value {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// overlay maps the path of a file to the text that the compiler sees there.
type overlay map[string]string

func (files overlay) read(path string) string {
	if text, ok := files[path]; ok {
		return text
	}
	return string(must(os.ReadFile(path)))
}

// addHarness also replaces the Call method of the solution's labrpc.
func (files overlay) addHarness(course module, raft, labrpc string) {
	harness := filepath.Join(course.root, "snowflk_harness")
	imports := strings.NewReplacer(
		`"6.5840/harness"`, strconv.Quote(course.importPath(harness)),
		`"6.5840/raft"`, strconv.Quote(course.importPath(raft)))
	for _, path := range must(filepath.Glob("harness/*.go")) {
		files[filepath.Join(harness, filepath.Base(path))] = files.read(path)
	}
	files[filepath.Join(harness, "node", "main.go")] = imports.Replace(files.read("main.go"))
	for _, path := range sourcesIn(labrpc) {
		if text := files.read(path); callMethod.MatchString(text) {
			files[path] = callMethod.ReplaceAllString(text, "${1}courseCall(")
		}
	}
	files[filepath.Join(labrpc, "snowflk_call.go")] = imports.Replace(files.read("labrpc/call.go"))
}

func (files overlay) build(course module) error {
	scratch := must(os.MkdirTemp("", "assemble"))
	defer os.RemoveAll(scratch)
	replacements := map[string]string{}
	for path, text := range files {
		replacements[path] = filepath.Join(scratch, fmt.Sprint(len(replacements), filepath.Base(path)))
		check(os.WriteFile(replacements[path], []byte(text), 0o600))
	}
	list := filepath.Join(scratch, "overlay.json")
	check(os.WriteFile(list, must(json.Marshal(map[string]any{"Replace": replacements})), 0o600))
	arguments := []string{"build", "-buildvcs=false", "-overlay", list, "-o", must(filepath.Abs("node"))}
	command := exec.Command("go", append(append(arguments, os.Args[1:]...), "./snowflk_harness/node")...)
	command.Dir, command.Stderr = course.root, os.Stderr
	command.Env = append(command.Environ(), "GO111MODULE=on")
	return command.Run()
}

func main() {
	log.SetFlags(0)
	log.SetPrefix("assemble: ")
	os.Remove("node") // A failed build must not leave an older one to be tested.
	raft, labrpcImport := findRaft(must(filepath.EvalSymlinks(must(filepath.Abs("solution")))))
	files := overlay{}
	course := findModule(raft, files)
	course.rewriteImports(raft, files, map[string]bool{})
	labrpc := course.directoryOf(labrpcImport, raft)
	if labrpc == "" {
		log.Fatalf("%s imports %q, which is not in %s", raft, labrpcImport, course.root)
	}
	files.addHarness(course, raft, labrpc)
	if files.build(course) != nil {
		log.Fatalf("cannot build the Raft in %s", raft)
	}
	fmt.Println("built ./node from", raft)
}
