import { execFileSync } from 'node:child_process'
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect, createServer } from 'node:tls'
import { afterAll, describe, expect, it } from 'vitest'
import { testCa } from '../../testing/authority.ts'
import { cpuTimeMs } from '../../testing/cpu-time.ts'
import { chainOf, readCertificates, readPrivateKey, subjectOf, trusting } from './certificates.ts'

const { root, issuing, server, withoutSubject } = await testCa()
const names = (text: string) => readCertificates(text).map(subjectOf)
const all = `${root.certificate}${issuing.certificate}${server.certificate}`
const inOrder = ['CN=Root', 'CN=Issuing', 'CN=host-1.example.org']

const directory = mkdtempSync(join(tmpdir(), 'lqx-pem-'))
const file = join(directory, 'all.pem')
writeFileSync(file, all)
afterAll(() => rmSync(directory, { recursive: true }))

describe('certificates in a PEM text', () => {
  it.each([
    ['as openssl writes them', all],
    ['with the line breaks of Windows', all.replaceAll('\n', '\r\n')],
    ['with those of an old Mac', all.replaceAll('\n', '\r')],
    ['with a byte-order mark', `\ufeff${all}`],
    ['indented, as in a YAML file', all.replaceAll(/^/gm, '    ')],
    ['on one line, as in an environment variable', all.replaceAll('\n', '\\n')],
    ['with all line breaks lost', all.replaceAll('\n', ' ')],
    [
      'with the attributes of a key store',
      all.replaceAll('-----BEGIN', 'Bag Attributes\n    localKeyID: 01 - 02\nsubject=CN = x\n\n-----BEGIN'),
    ],
    ['each twice', `${all}${all}`],
    ['beside the key', `${server.key}${all}`],
    ['with the label of long ago', all.replaceAll('CERTIFICATE', 'X509 CERTIFICATE')],
  ])('are read %s', (_, text) => {
    expect(names(text)).toEqual(inOrder)
  })

  it.each(['PKCS7', 'CERTIFICATE'])('are read from a bundle of Windows, labelled %s', label => {
    const bundle = execFileSync('openssl', ['crl2pkcs7', '-nocrl', '-certfile', file], { encoding: 'utf8' })
    expect(names(bundle.replaceAll('PKCS7', label)).sort()).toEqual([...inOrder].sort())
  })

  it.each([
    ['', 'contains no "CERTIFICATE" PEM block'],
    [server.key, 'contains no "CERTIFICATE" PEM block'],
    [all.slice(0, -40), 'a "CERTIFICATE" block is truncated'],
    [`${server.certificate.slice(0, 300)}\n${issuing.certificate}`, 'a "CERTIFICATE" block is truncated'],
    ['-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n', 'part of it is damaged'],
    [`-----BEGIN CERTIFICATE-----\n${'MIIB'.repeat(99)}\n-----END CERTIFICATE-----\n`, 'part of it is damaged'],
  ])('are told apart from %j', (text, reason) => {
    expect(() => readCertificates(text)).toThrow(reason)
  })

  it('are parsed in linear time', () => {
    const began = cpuTimeMs()
    expect(() => readCertificates('-----BEGIN CERTIFICATE-----'.repeat(100_000))).toThrow('truncated')
    expect(cpuTimeMs() - began).toBeLessThan(2_000)
  })
})

it('finds the private key among other blocks, and never quotes a part of a damaged one', () => {
  const parameters = execFileSync('openssl', ['ecparam', '-name', 'prime256v1'], { encoding: 'utf8' })
  const old = execFileSync('openssl', ['ec'], {
    input: server.key,
    encoding: 'utf8',
    stdio: ['pipe', 'pipe', 'ignore'],
  })
  const certificate = new X509Certificate(server.certificate)
  for (const text of [server.key, `${all}${server.key}`, `${parameters}${old}`, old.replaceAll('\n', '\r\n')]) {
    expect(certificate.checkPrivateKey(readPrivateKey(text))).toBe(true)
  }
  const locked = ['ec', '-aes256', '-passout', 'pass:secret']
  const encrypted = execFileSync('openssl', locked, {
    input: server.key,
    encoding: 'utf8',
    stdio: ['pipe', 'pipe', 'ignore'],
  })
  expect(() => readPrivateKey(encrypted)).toThrow('passphrase')
  expect(() => readPrivateKey(server.key.replace(/[A-Za-z0-9]{20}/, 'SECRETSECRETSECRETSE'))).toThrow(/^it is damaged$/)
})

describe('a chain', () => {
  const order = (text: string, { key } = server) => {
    const found = chainOf(createPrivateKey(key), readCertificates(text))
    return found && { ...found, chain: found.chain.map(subjectOf), others: found.others.map(subjectOf) }
  }
  const expected = { chain: ['CN=host-1.example.org', 'CN=Issuing'], others: [], complete: true }

  it('is sorted, without its root', () => {
    expect(order(all)).toEqual(expected)
    expect(order(`${issuing.certificate}${server.certificate}`)).toEqual({ ...expected, complete: false })
    expect(order(`${all}${withoutSubject.certificate}`)).toEqual({ ...expected, others: [''] })
    expect(order(`${all}${withoutSubject.certificate}`, withoutSubject)?.chain).toEqual(['', 'CN=Issuing'])
  })

  it('reports missing certificates', () => {
    expect(order(`${root.certificate}${server.certificate}`)).toEqual({
      chain: ['CN=host-1.example.org'],
      others: ['CN=Root'],
      complete: false,
    })
    expect(order(root.certificate)).toBeUndefined()
  })
})

it.each([
  ['the root', root.certificate, true],
  ['the issuing authority alone', issuing.certificate, true],
  ['both', `${issuing.certificate}${root.certificate}`, true],
  ['another authority', (await testCa()).root.certificate, false],
])('a server is trusted by %s: %j', async (_, authorities, expected) => {
  const listening = createServer({ key: server.key, cert: `${server.certificate}${issuing.certificate}` }).listen(
    0,
    '127.0.0.1',
  )
  await once(listening, 'listening')
  const address = listening.address()
  const port = typeof address === 'object' ? address?.port : undefined
  const socket = connect({ host: '127.0.0.1', port: port ?? 0, rejectUnauthorized: false, ...trusting(authorities) })
  await once(socket, 'secureConnect')
  expect(socket.authorized).toBe(expected)
  socket.destroy()
  listening.close()
})
