import { randomBytes } from 'node:crypto'
import { gzipSync, zstdCompressSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { isoWith, tar } from '../../testing/files.ts'
import { importUpload, manifestOf, serving, upload } from '../../testing/imports.ts'
import { drive, file, item, ovf, setting, VMWARE_OVF } from '../../testing/ovf.ts'
import { vma } from '../../testing/vma.ts'
import { BY, NETWORK_ID, testVms } from '../../testing/vms.ts'
import { SnapshotCreate } from '../snapshots/snapshot.schema.ts'

const DISK = 'web 1-disk1.vmdk'
const disk = randomBytes(1_048_576)
const WEB = { 'web.ovf': VMWARE_OVF, [DISK]: disk }
const networks = { 'VM Network': NETWORK_ID }

type Test = Awaited<ReturnType<typeof testVms>>
const send = (t: Test, files: Record<string, string | Buffer>) => upload(t, tar(files))

it('an OVA becomes a VM with its hardware, disks and networks', async () => {
  await using t = await testVms()
  const uploadId = await send(t, { ...WEB, 'web.mf': manifestOf(WEB) })
  const preview = await t.service.previewImport({ uploadId, networks }, BY)
  const { vmId, ended } = await importUpload(t, uploadId, { cpus: 2, networks })
  expect(ended).toMatchObject({ status: 'succeeded', kind: 'vm.import' })
  expect(ended.log.map(({ message }) => message)).toEqual(expect.arrayContaining(preview.report.actions))
  const { name, config, state } = t.service.get(vmId).vm
  expect({ name, phase: state.phase }).toEqual({ name: 'web-1-more', phase: 'ready' })
  expect(config).toMatchObject({
    cpus: 2,
    memoryMiB: 6144,
    firmware: 'uefi',
    guestType: 'linux',
    description: 'The shop',
  })
  expect(config.nics).toMatchObject([{ networkId: NETWORK_ID, model: 'virtio' }])
  const volumes = await t.storage.volumes.list({})
  expect(volumes.map(volume => volume.config.sizeBytes / 2 ** 30)).toEqual([16, 2])
  expect(await t.storage.uploads.list()).toEqual([])
})

it('keeps the identity on request, but no MAC address that a VM has already', async () => {
  await using t = await testVms()
  const mac = '00:50:56:00:00:07'
  const items = [
    drive('d1', 10),
    item(10, 20, { Connection: 'VM Network', Address: mac }),
    setting('uuid', '42010203-0405-0607-0809-0a0b0c0d0e0f'),
  ]
  const files = { 'vm.ovf': ovf({ items }), 'disk.vmdk': disk }
  const keep = { networks, keepMacAddresses: true, keepBiosUuid: true }
  const { vmId } = await importUpload(t, await send(t, files), keep)
  expect(t.service.get(vmId).vm.config).toMatchObject({
    nics: [{ mac }],
    biosUuid: '03020142-0504-0706-0809-0a0b0c0d0e0f',
  })

  const uploadId = await send(t, files)
  expect((await t.service.previewImport({ uploadId, networks }, BY)).identity).toEqual({
    macAddresses: 'in-use',
    biosUuid: 'in-use',
  })
  await expect(importUpload(t, uploadId, { ...keep, name: 'twin' })).rejects.toMatchObject({ code: 'in_use' })
  const { config } = t.service.get((await importUpload(t, uploadId, { networks, name: 'twin' })).vmId).vm
  expect([config.nics[0]?.mac === mac, config.biosUuid]).toEqual([false, undefined])
})

it('two imports at the same moment do not get the same MAC address', async () => {
  await using t = await testVms()
  const items = [drive('d1', 10), item(10, 20, { Connection: 'VM Network', Address: '00:50:56:00:00:07' })]
  const files = { 'vm.ovf': ovf({ items }), 'disk.vmdk': disk }
  const uploads = [await send(t, files), await send(t, files)]
  await Promise.allSettled(
    uploads.map((id, index) => importUpload(t, id, { name: `vm${index}`, networks, keepMacAddresses: true })),
  )
  expect(t.service.list().length).toBeLessThan(2)
})

describe('a CD', () => {
  const files = {
    'vm.ovf': ovf({
      files: [file('f1', 'disk.vmdk'), file('f2', 'setup.iso')],
      items: [drive('d1', 10), item(15, 11, { HostResource: 'ovf:/file/f2' })],
    }),
    'disk.vmdk': disk,
    'setup.iso': isoWith({ label: 'SETUP' }),
  }

  it('becomes an image in the drive', async () => {
    await using t = await testVms()
    const { vmId } = await importUpload(t, await send(t, files))
    const { cdromImageId } = t.service.get(vmId).vm.config
    expect(await t.storage.images.list()).toMatchObject([
      { id: cdromImageId, name: 'vm-cd-1', config: { kind: 'iso' } },
    ])
  })

  it('is removed again when the import fails, which keeps the upload', async () => {
    await using t = await testVms({
      wrapDriver: driver => ({ ...driver, define: () => Promise.reject(new Error('no')) }),
    })
    const { ended } = await importUpload(t, await send(t, files))
    expect([ended.status, await t.storage.images.list()]).toEqual(['failed', []])
    expect(await t.storage.uploads.list()).toHaveLength(1)
  })
})

describe('a manifest', () => {
  it('may list itself, and files that were left out', async () => {
    await using t = await testVms()
    const manifest = manifestOf({ 'web.mf': '', ...WEB, 'web.nvram': 'variables' })
    expect((await importUpload(t, await send(t, { ...WEB, 'web.mf': manifest }))).ended.error).toBeNull()
  })

  it('that shows a damaged disk ends the import, which leaves nothing', async () => {
    await using t = await testVms()
    const { ended } = await importUpload(t, await send(t, { ...WEB, 'web.mf': manifestOf({ [DISK]: 'x' }) }))
    expect(ended.error).toMatchObject({ code: 'verification_failed', message: expect.stringContaining(DISK) })
    expect([...t.service.list(), ...(await t.storage.volumes.list({})), ...(await t.storage.uploads.list())]).toEqual(
      [],
    )
  })

  it.each([
    ['of an OVF that was edited', manifestOf({ 'web.ovf': 'x' })],
    ['that cannot be read', 'x'],
  ])('%s ends the import, which can be repeated without it', async (_, manifest) => {
    await using t = await testVms()
    const uploadId = await send(t, { ...WEB, 'web.mf': manifest })
    expect((await importUpload(t, uploadId)).ended.error?.message).toContain('without verifying the manifest')
    expect((await importUpload(t, uploadId, { verifyManifest: false })).ended.error).toBeNull()
  })
})

it('a packed folder with an OVF is accepted as an OVA, also with the files that macOS adds', async () => {
  await using t = await testVms()
  const files = { 'web/._web.ovf': 'Mac OS X', 'web/web.ovf': VMWARE_OVF, 'web/web.mf': manifestOf(WEB) }
  expect((await importUpload(t, await send(t, { ...files, [`web/${DISK}`]: disk }))).ended.error).toBeNull()
})

it('a VM that is created but cannot be started leaves no upload', async () => {
  await using t = await testVms()
  const { ended, vmId } = await importUpload(t, await send(t, WEB), { name: 'web-error-409-start', start: true })
  expect(ended.status).toBe('failed')
  expect(t.service.get(vmId).vm.state.phase).toBe('ready')
  expect(await t.storage.uploads.list()).toEqual([])
})

it('an archive that cannot be imported is refused before anything is created', async () => {
  await using t = await testVms()
  const refusals = [
    [tar({ 'web.ovf': VMWARE_OVF }), 'missing from this archive'],
    [tar({ 'notes.txt': 'x' }), 'no OVF'],
    [tar({ ...WEB, 'db.ovf': VMWARE_OVF }), '2 OVF files'],
    [tar(WEB).subarray(0, 100_000), 'truncated'],
    [gzipSync(tar({ './etc/vzdump/pct.conf': 'arch: amd64' })), 'container'],
    [Buffer.from('\x89LZO\0\r\n\x1a\n', 'latin1'), 'lzop -d'],
  ] as const
  for (const [content, reason] of refusals)
    await expect(importUpload(t, await upload(t, content))).rejects.toThrow(reason)
  expect(t.service.list()).toEqual([])
})

it('a VM that was started by its import can have snapshots', async () => {
  await using t = await testVms()
  const { vmId, ended } = await importUpload(t, await send(t, WEB), { networks, start: true })
  expect(ended.error).toBeNull()
  const wanted = SnapshotCreate.parse({ name: 'as imported' })
  expect((await t.ended(t.service.snapshots.take(vmId, wanted, BY))).error).toBeNull()
  await t.ended(t.service.power(vmId, 'stop', BY))
  expect((await t.ended(t.service.power(vmId, 'start', BY))).error).toBeNull()
})

it('a guest that will not boot is a problem in the report, and is imported with that warning', async () => {
  await using t = await testVms()
  const uploadId = await send(t, { 'xp.ovf': ovf({ os: 'ovf:id="67"' }), 'disk.vmdk': disk })
  const { problems } = (await t.service.previewImport({ uploadId, networks }, BY)).report
  expect(problems).toEqual([expect.stringContaining('no SATA driver')])
  const { ended } = await importUpload(t, uploadId)
  expect(ended.error).toBeNull()
  expect(ended.log.map(({ message }) => message)).toContain(problems[0])
})

const large = randomBytes(3 * 1_048_576)
const backup = zstdCompressSync(vma('name: shop\nmemory: 6144\nvirtio0: a:b,size=3M', { 'drive-virtio0': large }))
const ovfLast = tar({ [DISK]: large, 'web.ovf': VMWARE_OVF })

it('a compressed archive is described from its first bytes', async () => {
  await using t = await testVms()
  const preview = (content: Buffer) =>
    t.service.previewImport({ head: content.subarray(0, 600_000).toString('base64'), networks }, BY)
  expect(await preview(backup)).toMatchObject({ name: 'shop', descriptor: { files: ['drive-virtio0'] } })
  expect(await preview(gzipSync(tar(WEB)))).toMatchObject({ descriptor: { ovf: VMWARE_OVF } })
  await expect(preview(gzipSync(ovfLast))).rejects.toThrow('Decompress the file')
})

describe('an archive on a web server', () => {
  const url = 'https://files.example/shop'

  it.each([
    ['an OVA', tar({ ...WEB, [DISK]: large }), true],
    ['an OVA with its OVF at the end', ovfLast, true],
    ['the same from a server without ranges', ovfLast, false],
    ['a compressed Proxmox backup', backup, true],
  ])('is described without its disks, and becomes a VM: %s', async (_, content, hasRanges) => {
    const { downloads, sent } = serving(content, { hasRanges })
    await using t = await testVms({ downloads })
    expect(await t.service.previewImport({ url, networks }, BY)).toMatchObject({ memoryMiB: 6144 })
    expect(sent.bytes < large.length).toBe(hasRanges)
    const ended = await t.ended(t.service.importFrom({ url }, { name: 'shop', networks, start: false }, BY))
    expect(ended).toMatchObject({ status: 'succeeded', kind: 'vm.download' })
    expect(t.service.list()).toMatchObject([{ name: 'shop', config: { memoryMiB: 6144 }, state: { phase: 'ready' } }])
    expect(await t.storage.uploads.list()).toEqual([])
  })

  it('is deleted when it is not the expected one, and kept when a choice was wrong', async () => {
    await using t = await testVms(serving(tar(WEB)))
    const wanted = { name: 'shop', networks, start: false }
    const ended = await t.ended(t.service.importFrom({ url, checksum: 'a'.repeat(64) }, wanted, BY))
    expect(ended.error?.code).toBe('verification_failed')
    expect([...t.service.list(), ...(await t.storage.uploads.list())]).toEqual([])
    expect((await t.ended(t.service.importFrom({ url }, { ...wanted, deploymentOption: 'xl' }, BY))).status).toBe(
      'failed',
    )
    expect(await t.storage.uploads.list()).toHaveLength(1)
  })
})
