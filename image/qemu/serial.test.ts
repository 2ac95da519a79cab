import { mkdtemp, rm } from 'node:fs/promises'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { endGuests } from '../../mgmt/src/host/guest-shutdown/end-guests.ts'
import { consoleText } from '../../mgmt/src/menu/console-text.ts'
import { consoleFacts, guestShutdown, kernelPanic, typeInto } from './serial.ts'

const fingerprint = Array.from({ length: 32 }, (_, index) => (index + 160).toString(16).toUpperCase()).join(':')
const facts = {
  version: '0.1.0',
  hostName: 'alpha',
  live: false,
  state: 'ready' as const,
  mirror: 'none' as const,
  rolledBack: undefined,
  addresses: ['10.0.2.15'],
  port: 443,
  fingerprint,
  setupCode: 'ABCD-EFGH-JKLM',
  cpuPercent: 1,
  memoryUsedBytes: 1,
  memoryBytes: 2,
}
const onSerial = (text: string) => text.replaceAll('\n', '\r\n')

it('reads the text that the service writes', () => {
  expect(consoleFacts(`boot noise\r\n${onSerial(consoleText(facts))}`)).toEqual({
    fingerprint,
    setupCode: 'ABCD-EFGH-JKLM',
  })
})

it('uses the newest text', () => {
  const later = consoleText({ ...facts, setupCode: undefined })
  expect(consoleFacts(onSerial(consoleText(facts)) + onSerial(later))).toEqual({ fingerprint, setupCode: undefined })
  expect(consoleFacts('')).toEqual({ fingerprint: undefined, setupCode: undefined })
})

it('typing ends although the port prints something before it is closed', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'serial-'))
  const typed: string[] = []
  const port = createServer({ allowHalfOpen: true }, socket => {
    socket.on('data', keys => typed.push(keys.toString()))
    socket.on('end', () => socket.end('an echo'))
  })
  try {
    await new Promise<void>(resolve => port.listen(join(dir, 'port'), resolve))
    await typeInto(join(dir, 'port'), 'by-hand\r')
    expect(typed).toEqual(['by-hand\r'])
  } finally {
    port.close()
    await rm(dir, { recursive: true })
  }
})

it('reads what a host waits for while it shuts down', async () => {
  let log = 'Stopping\r\n'
  const task = {
    signal: new AbortController().signal,
    log(line: string) {
      log += `\r${onSerial(`${line}\n`)}`
    },
    progress: () => {},
  }
  expect(guestShutdown(log)).toBeUndefined()
  const guests = { running: async () => [{ id: '1', name: 'web', isPaused: false }], act: async () => {} }
  await endGuests(guests, '', task, { deadlineMs: 20, pollMs: 1 })
  expect(log).toContain('Waiting up to 1 s for 1 virtual machine to shut down: web')
  expect(guestShutdown(log)).toEqual({
    line: 'Stopping 1 virtual machine that did not shut down in time: web',
    seconds: 1,
  })
})

it('finds a crash of the kernel, until the host has booted again', () => {
  const screen = 'Fingerprint: AB:CD\r\n'
  const panic = '[  912.4] Kernel panic - not syncing: corrupted stack end detected inside scheduler\r\n'
  expect(kernelPanic(screen)).toBeUndefined()
  expect(kernelPanic(screen + panic)).toBe('Kernel panic - not syncing: corrupted stack end detected inside scheduler')
  expect(kernelPanic(panic)).toBeDefined()
  expect(kernelPanic(screen + panic + screen)).toBeUndefined()
})
