import { type Duplex, duplexPair } from 'node:stream'
import { afterEach, expect, test } from 'vitest'
import { CONSOLES, type ConsoleSessions, createConsoleSessions } from './console-sessions.ts'

/** A guest's serial port whose other end the test holds, and how often it was opened. */
function guest() {
  const opened: Duplex[] = []
  const sessions = createConsoleSessions({
    async openConsole() {
      const [port, machine] = duplexPair()
      machine.on('error', () => {})
      opened.push(machine)
      return port
    },
  })
  all.push(sessions)
  return { sessions, opened }
}
const all: ConsoleSessions[] = []
afterEach(() => {
  for (const sessions of all.splice(0)) sessions.close()
})

async function connect(sessions: ConsoleSessions) {
  const leaving = new AbortController()
  const stream = await sessions.open('vm', 'serial', leaving.signal)
  let text = ''
  const show = () =>
    stream.on('data', (bytes: Buffer) => {
      text += bytes.toString()
    })
  return { stream, show, text: () => text, leave: () => leaving.abort() }
}

test('two clients that connect at once share one port', async () => {
  const { sessions, opened } = guest()
  const both = await Promise.all([connect(sessions), connect(sessions)])
  for (const each of both) each.show()
  opened[0]?.write('hello')
  for (const each of both) await expect.poll(each.text).toBe('hello')
  expect(opened).toHaveLength(1)
})

test('the port is released with its last client, and opened again for the next', async () => {
  const { sessions, opened } = guest()
  const first = await connect(sessions)
  const second = await connect(sessions)
  first.leave()
  expect(opened[0]?.destroyed).toBe(false)
  second.leave()
  await expect.poll(() => second.stream.destroyed).toBe(true)
  const third = await connect(sessions)
  third.show()
  expect(opened).toHaveLength(2)
  opened[1]?.write('again')
  await expect.poll(third.text).toBe('again')
})

test('a port that has already ended is opened once more, and then an error is reported', async () => {
  const ports: Duplex[] = []
  const ended = () => {
    const [port] = duplexPair()
    ports.push(port.destroy())
    return port
  }
  let answers: (() => Duplex)[] = [ended, () => duplexPair()[0]]
  const sessions = createConsoleSessions({ openConsole: async () => answers.shift()?.() ?? ended() })
  all.push(sessions)
  expect((await connect(sessions)).stream.destroyed).toBe(false)
  sessions.close()
  answers = []
  const other = createConsoleSessions({ openConsole: async () => ended() })
  await expect(connect(other)).rejects.toMatchObject({ code: 'unavailable' })
  expect(ports).toHaveLength(3)
})

test('the number of open consoles is limited, and a client that leaves makes room for another', async () => {
  const sessions = createConsoleSessions({ openConsole: async () => duplexPair()[0] }, { ...CONSOLES, total: 2 })
  all.push(sessions)
  const first = await connect(sessions)
  await connect(sessions)
  await expect(connect(sessions)).rejects.toMatchObject({ code: 'unavailable' })
  first.leave()
  await expect.poll(async () => (await connect(sessions).catch(() => undefined))?.stream.destroyed).toBe(false)
})

test('a client that does not read is disconnected; the others miss nothing', async () => {
  const { sessions, opened } = guest()
  const quick = await connect(sessions)
  const slow = await connect(sessions)
  quick.show()
  let sent = 0
  while (!slow.stream.destroyed && sent < 64 * 1024 * 1024) {
    opened[0]?.write(Buffer.alloc(256 * 1024, 'x'))
    sent += 256 * 1024
    await expect.poll(() => quick.text().length).toBe(sent)
  }
  expect(slow.stream.destroyed).toBe(true)
  expect(sent).toBeLessThan(8 * 1024 * 1024)
})

test('all clients are notified when the VM is switched off', async () => {
  const { sessions, opened } = guest()
  const one = await connect(sessions)
  one.show()
  opened[0]?.end()
  await expect.poll(() => one.stream.readableEnded || one.stream.destroyed).toBe(true)
})
