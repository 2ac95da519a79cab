import { once } from 'node:events'
import { connect as connectSocket } from 'node:net'
import type { Duplex } from 'node:stream'
import { createSecureContext } from 'node:tls'
import { pino } from 'pino'
import { afterEach, expect, test } from 'vitest'
import { selfSigned } from '../../../system/openssl.ts'
import { logIn, read } from '../../../testing/vnc-viewer.ts'
import { simScreen } from '../../sim/rfb.ts'
import { viewerFile } from './viewer-file.rules.ts'
import { createViewers, TICKETS } from './viewers.ts'

const opened: string[] = []
const open = async (vmId: string, signal: AbortSignal): Promise<Duplex> => {
  opened.push(vmId)
  return simScreen(vmId, signal)
}
const viewers = createViewers(open, pino({ level: 'silent' }), 0)
afterEach(() => {
  opened.length = 0
})

test('a viewer is admitted once, to the screen of the requested VM', async () => {
  const access = await viewers.admit('web-1', () => true)
  // Another session keeps the port open.
  const other = await viewers.admit('web-2', () => true)
  const { viewer, result } = await logIn(access)
  expect(result).toEqual([0, 0, 0, 0])
  viewer.write(Buffer.from([1]))
  const init = await read(viewer, 24)
  expect(init.slice(0, 4)).toEqual([2, 128, 1, 144])
  expect(Buffer.from(await read(viewer, init[23] ?? 0)).toString()).toBe('web-1')
  viewer.destroy()

  const again = await logIn(access)
  expect(again.result).toEqual([0, 0, 0, 1])
  const wrong = await logIn({ ...other, password: access.password })
  expect(wrong.result).toEqual([0, 0, 0, 1])
  expect(opened).toEqual(['web-1'])
  viewers.close()
  const refused = connectSocket({ port: other.port, host: '127.0.0.1' })
  await expect(once(refused, 'connect')).rejects.toMatchObject({ code: 'ECONNREFUSED' })
})

test('a host with a trusted certificate presents it', async () => {
  const pem = await selfSigned({ commonName: 'alpha', dnsNames: ['alpha'], addresses: [] })
  const identity = createSecureContext({ key: pem, cert: pem })
  const trusted = createViewers(open, pino({ level: 'silent' }), 0, () => identity)
  const { viewer, result } = await logIn(await trusted.admit('web-1', () => true), true)
  expect(result).toEqual([0, 0, 0, 0])
  expect(viewer.getPeerCertificate().subject.CN).toBe('alpha')
  viewer.destroy()
  trusted.close()
})

test('the file has what a viewer needs, whatever the name of the VM', () => {
  const text = viewerFile('a\nhost=b', '[2001:db8::1]', { port: 5900, username: 'u', password: 'p' })
  expect(text.split('\n')).toEqual([
    ...['[virt-viewer]', 'type=vnc', 'host=2001:db8::1', 'port=5900', 'username=u', 'password=p'],
    ...['title=a host=b', 'delete-this-file=1', ''],
  ])
})

test('a flood of connection files displaces only the oldest ones of its user', async () => {
  const flooded = createViewers(open, pino({ level: 'silent' }), 0)
  const admit = (user: string) =>
    flooded.admit('web-1', () => true, { user, projectIds: [user], isAdministrator: false })
  const ofZoe = await admit('zoe')
  const oldest = await admit('ana')
  for (let index = 0; index < TICKETS.total; index++) await admit('ana')
  const [expired, valid] = await Promise.all([logIn(oldest), logIn(ofZoe)])
  expect(expired.result).toEqual([0, 0, 0, 1])
  expect(valid.result).toEqual([0, 0, 0, 0])
  valid.viewer.destroy()
  flooded.close()
})
