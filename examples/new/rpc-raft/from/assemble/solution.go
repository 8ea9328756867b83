package main

import (
	"go/build"
	"go/parser"
	"go/token"
	"io/fs"
	"log"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var (
	makeFunction = regexp.MustCompile(`(?m)^func Make\([^)]*\[\]\*\w+\.ClientEnd`)
	labrpcImport = regexp.MustCompile(`"([^"\s]*labrpc)"`)
	callMethod   = regexp.MustCompile(`(?m)^(func \(\w+ \*ClientEnd\) )Call\(`)
	moduleLine   = regexp.MustCompile(`(?m)^module\s+"?([^"\s]+)`)
)

// sourcesIn returns the Go files of a directory, without its tests.
func sourcesIn(directory string) (paths []string) {
	entries, _ := os.ReadDir(directory)
	for _, entry := range entries {
		name := entry.Name()
		if isBuilt, _ := build.Default.MatchFile(directory, name); isBuilt && !entry.IsDir() &&
			strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
			paths = append(paths, filepath.Join(directory, name))
		}
	}
	return paths
}

// findRaft returns the directory of the Raft, and the path by which that imports labrpc.
func findRaft(top string) (directory, labrpc string) {
	var found []string
	check(filepath.WalkDir(top, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return err
		}
		if path != top && strings.HasPrefix(entry.Name(), ".") {
			return fs.SkipDir
		}
		for _, source := range sourcesIn(path) {
			text := must(os.ReadFile(source))
			if imported := labrpcImport.FindSubmatch(text); imported != nil && makeFunction.Match(text) {
				found, labrpc = append(found, path), string(imported[1])
				break
			}
		}
		return nil
	}))
	if len(found) == 0 {
		log.Fatalf("no package in %s has a func Make(peers []*labrpc.ClientEnd, ...)", top)
	}
	if len(found) > 1 {
		log.Fatalf("there are several Rafts; choose one with `ln -sfn DIR solution`:\n  %s",
			strings.Join(found, "\n  "))
	}
	return found[0], labrpc
}

type module struct {
	root, name string
	isDeclared bool // The solution has a go.mod. Those before 2021 have none.
}

func findModule(raft string, files overlay) module {
	for root := raft; root != filepath.Dir(root); root = filepath.Dir(root) {
		text, _ := os.ReadFile(filepath.Join(root, "go.mod"))
		if line := moduleLine.FindSubmatch(text); line != nil {
			return module{root, string(line[1]), true}
		}
	}
	// Before Go 1.22, all rounds of a loop share its variables.
	files[filepath.Join(filepath.Dir(raft), "go.mod")] = "module course\n\ngo 1.21\n"
	return module{filepath.Dir(raft), "course", false}
}

func (course module) importPath(directory string) string {
	return path.Join(course.name, filepath.ToSlash(must(filepath.Rel(course.root, directory))))
}

// directoryOf returns the directory of an imported package, or "" if it is not the solution's own.
func (course module) directoryOf(imported, importer string) string {
	var candidates []string
	parts := strings.Split(imported, "/")
	if rest, isOwn := strings.CutPrefix(imported, course.name+"/"); isOwn {
		candidates = []string{filepath.Join(course.root, rest)}
	} else if build.IsLocalImport(imported) {
		candidates = []string{filepath.Join(importer, imported)}
	} else if sourcesIn(filepath.Join(build.Default.GOROOT, "src", imported)) == nil &&
		!(course.isDeclared && strings.Contains(parts[0], ".")) {
		for first := range parts { // It may have had any place in a GOPATH.
			candidates = append(candidates, filepath.Join(course.root, filepath.Join(parts[first:]...)))
		}
	}
	if at := slices.IndexFunc(candidates, func(it string) bool { return sourcesIn(it) != nil }); at >= 0 {
		return candidates[at]
	}
	return ""
}

// rewriteImports gives the package, and all that it imports, the import paths of a module.
func (course module) rewriteImports(directory string, files overlay, visited map[string]bool) {
	visited[directory] = true
	for _, source := range sourcesIn(directory) {
		text := files.read(source)
		positions := token.NewFileSet()
		imports := must(parser.ParseFile(positions, source, text, parser.ImportsOnly)).Imports
		slices.Reverse(imports) // A change then moves no text that is still to be changed.
		for _, spec := range imports {
			imported := must(strconv.Unquote(spec.Path.Value))
			target := course.directoryOf(imported, directory)
			if target == "" {
				continue
			}
			if wanted := course.importPath(target); wanted != imported {
				at := positions.Position(spec.Path.Pos()).Offset
				text = text[:at] + strconv.Quote(wanted) + text[at+len(spec.Path.Value):]
				files[source] = text
			}
			if !visited[target] {
				course.rewriteImports(target, files, visited)
			}
		}
	}
}
