import { X509Certificate } from 'node:crypto'
import { mkdtemp, readFile, rm, stat } from 'node:fs/promises'
import { request } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createServer } from 'node:tls'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { readAuthority, writeCertificates } from './authority.ts'
import { type MembershipFiles, membershipFiles } from './membership.ts'

let directory: string
const [alpha, bravo, outsider] = [newId(), newId(), newId()]
const filesOf = (hostId: string) => membershipFiles(join(directory, hostId))

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lqx-authority-'))
  const clusterId = newId()
  await writeCertificates(filesOf(alpha), { hostId: alpha, clusterId })
  const authority = await readAuthority(filesOf(alpha))
  await writeCertificates(filesOf(bravo), { hostId: bravo, clusterId, authority })
  await writeCertificates(filesOf(outsider), { hostId: outsider, clusterId })
})
afterAll(() => rm(directory, { recursive: true }))

const tlsOf = async ({ ca, cert, key }: MembershipFiles) => ({
  ca: await readFile(ca),
  cert: await readFile(cert),
  key: await readFile(key),
})

/** The response of a member to a request of `client`. */
async function ask(client: string, servername: string): Promise<string> {
  const tls = { requestCert: true, rejectUnauthorized: true }
  const server = createServer({ ...(await tlsOf(filesOf(alpha))), ...tls }, socket => {
    socket.on('error', () => {})
    const { CN } = socket.getPeerCertificate().subject
    socket.end(`HTTP/1.1 200 OK\r\nconnection: close\r\n\r\n${CN}`)
  })
  await new Promise<void>(resolve => server.listen(0, '127.0.0.1', resolve))
  const address = server.address()
  const port = typeof address === 'object' ? address?.port : 0
  const own = await tlsOf(filesOf(client))
  try {
    return await new Promise((resolve, reject) => {
      const sent = request({ host: '127.0.0.1', port, servername, ...own }, async response => {
        let text = ''
        for await (const piece of response) text += String(piece)
        resolve(text)
      })
      sent.on('error', reject)
      sent.end()
    })
  } finally {
    server.close()
  }
}

test('members recognise each other by the id of the host', async () => {
  expect(await ask(bravo, alpha)).toBe(bravo)
  await expect(ask(bravo, bravo)).rejects.toThrow(/altnames/)
})

test('a host of another cluster is refused', async () => {
  await expect(ask(outsider, alpha)).rejects.toThrow()
})

test('certificates never expire, clocks may be years off, and only root can read keys', async () => {
  const { ca, cert, key, caKey } = filesOf(bravo)
  for (const file of [ca, cert]) {
    const { validFromDate, validToDate } = new X509Certificate(await readFile(file))
    expect(validToDate.getFullYear()).toBeGreaterThanOrEqual(2099)
    expect(validFromDate.getTime()).toBeLessThanOrEqual(Date.now())
  }
  for (const file of [key, caKey]) expect((await stat(file)).mode & 0o777).toBe(0o600)
})
