// The version of client-go that this program was built with.

package main

import "runtime/debug"

// libraryVersion returns the module's version. That of a local checkout is "(devel)".
func libraryVersion() string {
	build, ok := debug.ReadBuildInfo()
	if !ok {
		return ""
	}
	for _, module := range build.Deps {
		if module.Path != "github.com/tikv/client-go/v2" {
			continue
		}
		if module.Replace != nil {
			return module.Replace.Version
		}
		return module.Version
	}
	return "(devel)"
}
