package topology

// FrozenFile, in the directory of a process, has it refuse its subsystem's writes from its next
// start on: the province is being closed.
const FrozenFile = "frozen"
