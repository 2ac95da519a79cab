import { describe, expect, it } from 'vitest'
import { ForwardConfig } from './forward.schema.ts'
import type { LogEntry } from './log.schema.ts'
import { syslogFrame, whyNotForward } from './syslog.rules.ts'

const entry: LogEntry = {
  cursor: 's=1',
  at: '2026-11-26T12:07:22.245Z',
  priority: 4,
  message: 'text',
  truncated: false,
  identifier: 'libvirtd',
  unit: 'libvirtd.service',
  pid: 42,
  bootId: 'b',
  fields: {},
}
const text = (change: Partial<LogEntry> = {}, host = 'alpha') =>
  Buffer.from(syslogFrame({ ...entry, ...change }, host)).toString('utf8')

describe('a frame of syslog over TLS', () => {
  it('begins with the length of the message in bytes', () => {
    const frame = text({ message: 'grüße\nzweite Zeile' })
    const [, length, rest] = /^(\d+) (.*)$/s.exec(frame) ?? []
    expect(Number(length)).toBe(Buffer.byteLength(rest ?? ''))
    expect(rest).toBe('<28>1 2026-11-26T12:07:22.245Z alpha libvirtd 42 - - \ufeffgrüße\nzweite Zeile')
  })

  it('contains facility and severity', () => {
    expect(text({ priority: 3, fields: { SYSLOG_FACILITY: '10' } })).toContain(' <83>1 ')
    expect(text({ priority: 0, fields: { _TRANSPORT: 'kernel' } })).toContain(' <0>1 ')
    expect(text({ priority: 6, fields: { SYSLOG_FACILITY: '99' } })).toContain(' <30>1 ')
    expect(text({ priority: 6, fields: { SYSLOG_FACILITY: '' } })).toContain(' <30>1 ')
  })

  it('has a header of valid fields, whatever programs call themselves', () => {
    const frame = text({ identifier: 'a b\n<1>ü'.repeat(20), pid: null, fields: { MESSAGE_ID: 'm'.repeat(40) } }, '')
    const header = frame.split(' \ufeff')[0] ?? ''
    expect(header.split(' ')).toHaveLength(8)
    expect(header).toMatch(/^\d+ <28>1 \S+ - a_b_<1>_[\x21-\x7e]{40} - m{32} -$/)
    expect(text({ identifier: '', unit: null })).toContain(' alpha - 42 ')
  })

  it('is truncated to the size that receivers have to accept, between two characters', () => {
    const frame = Buffer.from(syslogFrame({ ...entry, message: 'ä'.repeat(9000) }, 'alpha'))
    expect(frame.length).toBeLessThanOrEqual(8192 + 5)
    expect(frame.toString('utf8')).not.toContain('\ufffd')
  })
})

it('invalid settings are reported by field', () => {
  const why = (change: Partial<ForwardConfig>) =>
    whyNotForward({ enabled: true, server: 'logs.example', port: 6514, ...change })
  expect(why({})).toBeUndefined()
  expect(why({ enabled: false, server: '' })).toBeUndefined()
  expect(why({ server: '' })).toHaveProperty('server')
  expect(why({ server: 'https://logs.example/in' })?.server).toContain('without a path')
})

it("a port in the server's address is used, unless another one is set", () => {
  const read = (server: string, port?: number) => {
    const config = ForwardConfig.parse({ enabled: true, server, ...(port === undefined ? {} : { port }) })
    return whyNotForward(config)?.port ?? `${config.server} ${config.port}`
  }
  expect(read('logs.example')).toBe('logs.example 6514')
  expect(read('tls://logs.example:7000')).toBe('logs.example 7000')
  expect(read('[2001:db8::1]:7000', 6514)).toBe('2001:db8::1 7000')
  expect(read('logs.example:7000', 7000)).toBe('logs.example 7000')
  expect(read('logs.example:7000', 7001)).toBe('is 7001, but the server was given with port 7000')
})

it('a line break in a message does not begin another entry over TCP', () => {
  const frame = Buffer.from(syslogFrame({ ...entry, message: 'one\n<0>1 two' }, 'alpha', 'tcp')).toString()
  expect(frame).toMatch(/^<\d+>1 [^\n]*one <0>1 two\n$/)
})
