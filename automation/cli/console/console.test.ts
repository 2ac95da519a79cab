import { duplexPair } from 'node:stream'
import { expect, it } from 'vitest'
import { take } from '../../../mgmt/src/vms/console/viewer/rfb.ts'
import { findViewer, invocationOf } from './viewers.ts'
import { authenticate, responseTo } from './vnc-login.ts'

it.each([
  ['003', 'sesame12', true],
  ['889', 'sesame12', true],
  ['008', 'sesame12', true],
  ['008', 'mistyped', false],
])('a client of version 3.%s with the password %s is admitted: %s', async (minor, password, isAdmitted) => {
  const [client, server] = duplexPair()
  const signal = AbortSignal.timeout(60_000)
  const login = authenticate(server, 'sesame12', signal).then(
    () => true,
    () => false,
  )
  await take(client, 12, signal)
  client.write(`RFB 003.${minor}\n${minor === '008' ? '\x02' : ''}`)
  await take(client, minor === '008' ? 2 : 4, signal)
  client.write(responseTo(await take(client, 16, signal), password))
  expect((await take(client, 4, signal)).readUInt32BE() === 0).toBe(isAdmitted)
  expect(await login).toBe(isAdmitted)
})

it('finds virt-viewer where its installer for Windows puts it, and falls back to Screen Sharing on macOS', () => {
  const bin = 'C:\\Programs\\VirtViewer v11.0-256\\bin'
  const folders: Record<string, string[]> = { 'C:\\Programs': ['VirtViewer v11.0-256'], [bin]: ['remote-viewer.exe'] }
  const list = (folder: string) => folders[folder] ?? []
  const env = { PATH: 'C:\\Windows;', ProgramFiles: 'C:\\Programs' }
  expect(findViewer({ platform: 'win32', env, list })).toBe(`${bin}\\remote-viewer.exe`)
  expect(findViewer({ platform: 'darwin', env: {}, list })).toBe('/usr/bin/open')
  expect(findViewer({ platform: 'linux', env: {}, list })).toBeUndefined()
})

it.each([
  ['C:\\bin\\remote-viewer.exe', 'console.vv'],
  ['/usr/bin/vncviewer', '127.0.0.1::5901'],
  ['remmina', 'vnc://127.0.0.1:5901'],
])('%s gets only the argument %s', (program, argument) => {
  expect(invocationOf(program, { port: 5901, password: 'sesame12' }, 'console.vv').args).toEqual([argument])
})
