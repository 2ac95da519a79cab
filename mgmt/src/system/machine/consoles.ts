import { constants } from 'node:fs'
import { open } from 'node:fs/promises'
import { exec } from '../exec.ts'

/** It must not become the controlling terminal of this process, nor block when nothing reads the serial port. */
const FLAGS = constants.O_WRONLY | constants.O_NOCTTY | constants.O_NONBLOCK

async function writeTo(path: string, text: string): Promise<void> {
  await using terminal = await open(path, FLAGS)
  await terminal.write(text)
}

/** The device names of the screen and the serial ports. */
export async function listConsoles(): Promise<string[]> {
  const { stdout } = await exec('/usr/lib/limiquantix/consoles', ['list'])
  return stdout.trim().split('\n')
}

/** Writes a line to every console. Best effort. */
export async function writeToConsoles(line: string): Promise<void> {
  const names = await listConsoles().catch(() => [])
  await Promise.all(names.map(name => writeTo(`/dev/${name}`, `\r${line}\r\n`).catch(() => {})))
}
