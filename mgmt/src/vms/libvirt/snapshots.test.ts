import { expect, test, vi } from 'vitest'
import type { Virsh } from '../../system/libvirt/virsh.ts'
import { testSpec } from '../../testing/domain-spec.ts'
import { buildDomain } from '../domain-xml/build.ts'
import { parseDomain } from '../domain-xml/parse.ts'
import { patchDomain } from '../domain-xml/patch.ts'
import { libvirtSnapshots } from './snapshots.ts'

const makeDirectory = vi.hoisted(() => vi.fn(async (_path: string, _mode: number) => {}))
vi.mock('../../system/files/files.ts', () => ({
  measure: async () => ({ sizeBytes: 1 }),
  overwrite: async () => {},
  makeDirectory,
}))

test('UEFI variables of a snapshot are not replaced by the next start, which a change of Secure Boot requests', async () => {
  let xml = patchDomain(buildDomain(testSpec({ secureBoot: true })), testSpec({ secureBoot: false }))
  expect(xml).toContain('new-variables')
  const virsh = {
    dumpXml: async () => xml,
    async define(next: string) {
      xml = next
    },
  }
  const { restoreFirmware } = libvirtSnapshots(virsh as unknown as Virsh)
  await restoreFirmware(testSpec().id, { variables: '/a', tpm: '/b' })
  expect(xml).not.toContain('new-variables')
  // A VM that comes from another host never had a TPM here.
  const tpm = `/var/lib/libvirt/swtpm/${testSpec().id}`
  expect(makeDirectory.mock.calls).toEqual([
    [tpm, 0o711],
    [`${tpm}/tpm2`, 0o700],
  ])
  expect(parseDomain(xml).hardware.options.secureBoot).toBeUndefined()
})
