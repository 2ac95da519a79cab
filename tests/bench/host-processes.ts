import { globSync, readFileSync, readlinkSync } from 'node:fs'
import { basename } from 'node:path'
import { cpuMicroseconds } from './cpu-time.ts'

/** The processes of a host in a container are read from outside, so that measuring costs the host nothing. */

export const QEMU = 'qemu-system-x86_64'

export const groupOf = (host: string): string => `/sys/fs/cgroup/${host}`

/** Undefined for a process that has ended. */
export function ofProcess<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}

/** The processes in the control group of a unit, or of all units (`*`); optionally only those of one executable. */
export function processesOf(host: string, unit: string, executable?: string): number[] {
  const files = globSync(`${groupOf(host)}/**/${unit}/cgroup.procs`)
  const pids = files.flatMap(file => ofProcess(() => readFileSync(file, 'utf8').match(/\d+/g)) ?? []).map(Number)
  if (executable === undefined) return pids
  return pids.filter(pid => ofProcess(() => basename(readlinkSync(`/proc/${pid}/exe`))) === executable)
}

export const groupMicroseconds = (group: string): number =>
  Number(/\d+/.exec(readFileSync(`${group}/cpu.stat`, 'utf8'))?.[0])

/** The running services of a host, with the CPU time that each has used. One that is just ending is left out. */
export const unitsOf = (host: string): { name: string; microseconds: number }[] =>
  globSync(`${groupOf(host)}/**/system.slice/*.service`).flatMap(
    group => ofProcess(() => ({ name: basename(group, '.service'), microseconds: groupMicroseconds(group) })) ?? [],
  )

export const microsecondsOf = (pids: readonly number[]): number =>
  pids.reduce((sum, pid) => sum + cpuMicroseconds(pid), 0)

/** The resident memory of processes, its anonymous part, or its peak. */
export function memoryMiBOf(pids: readonly number[], field: 'VmRSS' | 'RssAnon' | 'VmHWM'): number {
  const line = new RegExp(`^${field}:\\s+(\\d+)`, 'm')
  const kib = (pid: number) => Number(ofProcess(() => line.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) ?? 0)
  return pids.reduce((sum, pid) => sum + kib(pid), 0) / 1024
}
