// Package deploy installs a province on several hosts, and changes the installation.
//
//   - inventory reads province.yaml.
//   - placement assigns shards to processes.
//   - sizing calculates the machines that a population needs.
//   - apply is qianma plan and qianma apply.
//   - member changes the voters of raft groups.
//   - upgrade is qianma upgrade.
package deploy
