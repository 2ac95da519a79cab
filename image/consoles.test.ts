import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { ROOT } from './paths.ts'

let dir: string

function put(path: string, content: string | Buffer): void {
  mkdirSync(dirname(join(dir, path)), { recursive: true })
  writeFileSync(join(dir, path), content, { mode: 0o755 })
}

function consoles(verb: string, input?: string): string {
  const places = { SYS_DIR: 'sys', DEV_DIR: 'dev', CMDLINE: 'cmdline' }
  const env = { PATH: `${dir}/bin:${process.env.PATH}`, ...places }
  const script = join(ROOT, 'rootfs-overlay/usr/lib/limiquantix/consoles')
  return execFileSync(script, [verb], { cwd: dir, env, input, encoding: 'utf8', stdio: 'pipe' })
}

/** A machine with COM2 and COM3, but without COM1. */
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'consoles-'))
  put('cmdline', 'quiet\n')
  for (const [index, port] of ['0x3F8', '0x2F8', '0x3E8'].entries()) {
    put(`sys/class/tty/ttyS${index}/type`, index === 0 ? '0\n' : '4\n')
    put(`sys/class/tty/ttyS${index}/port`, `${port}\n`)
    put(`dev/ttyS${index}`, '')
  }
})
afterEach(() => rmSync(dir, { recursive: true }))

it('lists the screen and the ports that exist, except that of a debug shell', () => {
  expect(consoles('list')).toBe('tty1\nttyS1\nttyS2\n')
  put('cmdline', 'quiet systemd.debug_shell=ttyS1\n')
  expect(consoles('list')).toBe('tty1\nttyS2\n')
})

it('sets 115200 baud, or the speed of the firmware on the port that it redirects to', () => {
  put('bin/stty', '#!/bin/sh\necho "$2 $3"\n')
  expect(consoles('set-speed')).toBe('dev/ttyS1 115200\ndev/ttyS2 115200\n')
  const spcr = Buffer.alloc(80)
  spcr.writeBigUInt64LE(0x2f8n, 44)
  spcr.writeUInt8(6, 58)
  put('sys/firmware/acpi/tables/SPCR', spcr)
  expect(consoles('set-speed')).toBe('dev/ttyS1 57600\ndev/ttyS2 115200\n')
})

it('writes to the other consoles when one is broken', () => {
  mkdirSync(join(dir, 'dev/tty1'))
  consoles('write', 'one\ntwo\n')
  expect(readFileSync(join(dir, 'dev/ttyS2'), 'utf8')).toBe('one\r\ntwo\r\n')
})
