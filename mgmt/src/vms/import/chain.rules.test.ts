import { randomBytes } from 'node:crypto'
import { expect, it } from 'vitest'
import { inspectExportedVm } from '../../storage/content/exported-vm.rules.ts'
import { runInspection } from '../../storage/content/inspection.ts'
import { partitioned, tar } from '../../testing/files.ts'
import { BESIDE_VMX, diskDescriptor, esxiDisk, type Files, seSparse, vmx } from '../../testing/vmware.ts'
import { planImport } from './import.plan.ts'
import { reportOf } from './report.rules.ts'

const base = randomBytes(65_536)
const later = Buffer.from(base).fill(1, 0, 5000)
const FOLDER: Files = {
  'web.vmx': vmx({ 'scsi0:0.fileName': 'web-000002.vmdk' }),
  ...esxiDisk('web', base, { content: later, format: 'vmfsSparse' }, { content: base, format: 'seSparse' }),
}

/** The folder with these files replaced, or left out. */
async function previewOf(changes: Record<string, string | Buffer | undefined>) {
  const files = Object.entries({ ...FOLDER, ...changes }).filter(([, content]) => content !== undefined)
  const archive = tar(Object.fromEntries(files) as Files)
  const found = await runInspection(inspectExportedVm(archive.length), async (position, length) =>
    archive.subarray(position, position + length),
  )
  if ('refusal' in found) throw new Error(found.refusal)
  const plan = planImport(found, { networks: {} })
  return { plan, ...reportOf(plan, { ofMac: () => undefined, ofUuid: () => undefined }) }
}
const edited = (name: string, from: string | RegExp, to: string) => ({ [name]: String(FOLDER[name]).replace(from, to) })
const cut = (name: string, bytes: number) => ({ [name]: Buffer.from(FOLDER[name] ?? '').subarray(0, bytes) })

it('needs only the files of the current chain, and reports what is lost', async () => {
  const otherBranch = diskDescriptor('seSparse', 'b', ['RW 128 SESPARSE "b.vmdk"'], {
    cid: '0a0a0000',
    path: 'web.vmdk',
  })
  const { plan, problems, changed, actions } = await previewOf({ ...BESIDE_VMX, 'web-000003.vmdk': otherBranch })
  expect(problems).toEqual([])
  expect(plan.files.needed.toSorted()).toEqual(Object.keys(FOLDER).slice(1).toSorted())
  expect(plan.disks[0]?.source.sizeBytes).toBe(base.length)
  expect(changed).toContainEqual(expect.stringContaining('with 2 snapshots merged'))
  expect(changed).toContain('Not imported: other files (web-000003.vmdk).')
  expect(actions).toContainEqual(expect.stringContaining('swap or lock files (web-155bb14b.vswp)'))
})

it.each([
  ['an absolute path', edited('web-000001.vmdk', '"web.vmdk"', '"/vmfs/volumes/5669422e/web/web.vmdk"')],
  ['a path of Windows', edited('web-000001.vmdk', '"web.vmdk"', '"D:\\VMs\\web\\WEB.vmdk"')],
  ['a datastore path', edited('web.vmx', 'web-000002', '[datastore 1] web/web-000002')],
  ['CRLF and padding', { 'web.vmdk': String(FOLDER['web.vmdk']).replaceAll('\n', '\r\n').padEnd(1024, '\0') }],
  ['other capitals', { 'web-000001.vmdk': String(FOLDER['web-000001.vmdk']).toUpperCase() }],
  ['UTF-16', { 'web.vmdk': Buffer.from(`\uFEFF${FOLDER['web.vmdk']}`, 'utf16le') }],
  ['no heading', edited('web.vmdk', /^#.*\n/, '')],
])('follows descriptors with %s', async (_, changes) => {
  const { plan, problems } = await previewOf(changes)
  expect(problems).toEqual([])
  expect(plan.disks[0]?.chain).toHaveLength(3)
})

const whole = partitioned(131_072)
const split = (first: Buffer | undefined, second: Buffer | undefined) => ({
  'web.vmx': vmx({ 'scsi0:0.fileName': 'x.vmdk' }),
  'x.vmdk': diskDescriptor('twoGbMaxExtentFlat', '1', ['RW 128 FLAT "x-f001.vmdk" 0', 'RW 128 FLAT "x-f002.vmdk" 0']),
  'x-f001.vmdk': first,
  'x-f002.vmdk': second,
})
const secondDisk = (fileName: string) => ({
  'web.vmx': vmx({ 'scsi0:0.fileName': 'web-000002.vmdk', 'scsi0:1.present': 'TRUE', 'scsi0:1.fileName': fileName }),
})

it.each([
  ['the current descriptor is missing', { 'web-000002.vmdk': undefined }, /missing.*: web-000002.vmdk/],
  ['the middle snapshot is missing', { 'web-000001.vmdk': undefined }, /parent is missing: web-000001.vmdk/],
  ['the base extent is missing', { 'web-flat.vmdk': undefined }, /missing: web-flat.vmdk/],
  ['a part is missing', split(whole.subarray(0, 65_536), undefined), /missing: x-f002.vmdk/],
  [
    'a descriptor ends before its last part',
    { ...split(base, base), 'x.vmdk': diskDescriptor('twoGbMaxExtentFlat', '1', ['RW 128 FLAT "x-f001.vmdk" 0']) },
    /x.vmdk is truncated: it does not list x-f002.vmdk/,
  ],
  ['parts are swapped', split(whole.subarray(65_536), whole.subarray(0, 65_536)), /swapped.*x-f002.vmdk/],
  ['the base is truncated', cut('web-flat.vmdk', 65_024), /web-flat.vmdk is truncated/],
  ['a snapshot is truncated', cut('web-000001-delta.vmdk', 20_000), /web-000001-delta.vmdk is truncated/],
  ['a snapshot is empty', cut('web-000002-sesparse.vmdk', 0), /web-000002-sesparse.vmdk is truncated/],
  ['a descriptor is truncated', cut('web.vmdk', 100), /web.vmdk/],
  ['the base is that of a larger disk', { 'web-flat.vmdk': Buffer.alloc(2 ** 20) }, /web-flat.vmdk does not belong/],
  [
    'a snapshot has the extent of another',
    { 'web-000001-delta.vmdk': FOLDER['web-000002-sesparse.vmdk'] },
    /web-000001-delta.vmdk does not belong/,
  ],
  [
    'the base was changed',
    edited('web.vmdk', 'CID=0a0a0000', 'CID=12345678'),
    /web.vmdk .*12345678 instead of 0a0a0000/,
  ],
  [
    'a snapshot has lost its parent',
    edited('web-000002.vmdk', /^parent.*$/gm, ''),
    /web-000002.vmdk .*names no parent/,
  ],
  ['the VM refers to an earlier state', { 'web.vmx': vmx() }, /web-000001.vmdk has later changes/],
  ['the extent has the name of the descriptor', { 'web.vmdk': base }, /web.vmdk is not a disk descriptor/],
  ['the VM was running', { 'web-000002-sesparse.vmdk': seSparse(later, base, { isDirty: true }) }, /was running/],
  ['snapshots form a loop', edited('web-000001.vmdk', '"web.vmdk"', '"web-000002.vmdk"'), /loop/],
  [
    'two disks have the same name',
    secondDisk('/vmfs/volumes/other/web/web.vmdk'),
    /Two disks would be read from web.vmdk/,
  ],
  ['an extent is a file of the host', edited('web.vmdk', 'web-flat.vmdk', '/etc/passwd'), /missing: \/etc\/passwd/],
  ['an extent has no file', edited('web.vmdk', '#DDB', 'RW 8 ZERO'), /web.vmdk .*ZERO/],
  ['a disk is a raw device mapping', edited('web.vmdk', ' VMFS ', ' VMFSRDM '), /web.vmdk: .*raw device mapping/],
  ['a disk is on vSAN', edited('web.vmdk', 'web-flat.vmdk', 'vsan://52b1/8c2d'), /^web.vmdk: .* on vSAN/],
  ['a disk is encrypted', edited('web.vmdk', '#DDB', 'encryptionKeys="vmware:key/list/"'), /web.vmdk: .*encrypted/],
])('names the file when %s', async (_, changes, problem) => {
  expect((await previewOf(changes)).problems).toEqual([expect.stringMatching(problem)])
})
