/** The CPU time of this thread. Unlike the clock, it stands still while other programs have the processor. */
export function cpuTimeMs(): number {
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1000
}
