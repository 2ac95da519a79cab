import { expect, test } from 'vitest'
import { CloudInitInput } from '../../model/guest/cloud-init.schema.ts'
import { rawFormatOf } from '../../model/guest/raw-user-data.rules.ts'
import { CLOUD_INIT } from '../../testing/domain-spec.ts'
import { sshKeyOf } from '../../testing/ssh-keys.ts'
import { testVms } from '../../testing/vms.ts'
import { withAccess } from './cloud-init.ts'
import { seedFiles } from './seed.rules.ts'

const TALOS = 'version: v1alpha1 # Grüße\nmachine:\n  type: worker\n---\napiVersion: v1alpha1\nkind: HostnameConfig'
const IGNITION = '{"ignition": {"version": "3.4.0"}}'

test.each([
  [TALOS, 'talos'],
  [`\ufeff${TALOS.replaceAll('\n', '\r\n')}`, 'talos'],
  [`# Node 1\n---\n${TALOS}`, 'talos'],
  ['"machine":\n  "type": "worker"\n"version": "v1alpha1"\n', 'talos'],
  ['{"version": "v1alpha1", "machine": {}}', 'talos'],
  [`\ufeff\n${IGNITION}\r\n`, 'ignition'],
  [`#!/bin/sh\ncat <<END\n${TALOS}\nEND`, undefined],
  ['{"packages": ["ignition"]}', undefined],
])('%j has the format %s', (userData, format) => {
  expect(rawFormatOf({ userData })).toBe(format)
  expect(seedFiles('id', { nics: [] }, { ...CLOUD_INIT, userData })['user-data'] === userData).toBe(!!format)
})

test.each([
  [{ userData: IGNITION.slice(0, -1) }, /user data of the cloud-init settings: .* not valid JSON/],
  [{ userData: '{"ignition": null}' }, /no ignition.version/],
  [{ userData: 'variant: fcos\nversion: 1.5.0' }, /Convert it to JSON with Butane/],
  [{ userData: TALOS, sshKeys: [sshKeyOf('ada')] }, /SSH keys of the cloud-init settings: A Talos configuration/],
  [{ userData: IGNITION, network: { addresses: ['192.0.2.9/24'] } }, /static addresses would have no effect/],
  [{ userData: 'x', rawUserData: true, password: 'sesame' }, /the password would have no effect/],
])('%j is refused', async (cloudInit, message) => {
  await using t = await testVms()
  await expect(t.make({ cloudInit })).rejects.toThrow(message)
})

test('raw user data stays raw, and is validated before it is merged again', async () => {
  await using t = await testVms()
  const id = await t.make({ cloudInit: { userData: '#ps1\r\nRestart-Computer', rawUserData: true } })
  const save = (change: object) =>
    t.service.update(id, { cloudInit: CloudInitInput.parse(change) }, t.service.get(id).revision)
  expect((await save({ hostName: 'other' })).vm.config.cloudInit?.userDataFormat).toBe('raw')
  await expect(save({ rawUserData: false })).rejects.toThrow('script for Windows')
  expect((await save({ userData: 'packages: [git]' })).vm.config.cloudInit).not.toHaveProperty('userDataFormat')
})

test('a running VM can get another Ignition config, but cannot lose it', async () => {
  await using t = await testVms()
  const id = await t.make({ start: true, cloudInit: { userData: IGNITION } })
  const save = (userData: string) =>
    t.service.update(id, { cloudInit: CloudInitInput.parse({ userData }) }, t.service.get(id).revision)
  await save(IGNITION.replace('3.4', '3.3'))
  await expect(save('')).rejects.toThrow(/shut it down/)
})

test('a clone is refused a password that its guest would not get', async () => {
  const source = { ...CLOUD_INIT, userData: TALOS }
  await expect(withAccess({ hashPassword: async () => '' }, source, { password: 'x' })).rejects.toThrow('no effect')
})
