import { randomBytes } from 'node:crypto'
import { mkdtemp, readdir, readFile, rm, stat, truncate, utimes, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { afterEach, describe, expect, it } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { exec } from '../../system/exec.ts'
import { cipherAt } from '../../system/files/temporary-cipher.ts'
import { tar } from '../../testing/files.ts'
import { body, copyImage, poolContract } from './pool.contract.ts'
import { createDirPool } from './pool.driver.dir.ts'

const works = (command: string, args: string[]) =>
  exec(command, args).then(
    () => true,
    () => false,
  )
const hasQemuImg = await works('qemu-img', ['--version'])

const MIB = 1024 * 1024
const never = new AbortController().signal
const ends: (() => Promise<unknown>)[] = []
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end()
})

const makeRoot = async () => {
  const root = await mkdtemp(join(tmpdir(), 'lqx-dir-pool-'))
  ends.push(() => rm(root, { recursive: true }))
  return root
}
/** A file system of its own for one test, where mounting is permitted. */
const mountTmpfs = async (size: string) => {
  const root = await makeRoot()
  await exec('mount', ['-t', 'tmpfs', '-o', `size=${size}`, 'lqx-test', root])
  ends.push(() => exec('umount', [root]))
  return root
}
const canMount = await (async () => {
  const root = await mkdtemp(join(tmpdir(), 'lqx-mount-'))
  const ok = await works('mount', ['-t', 'tmpfs', '-o', 'size=1m', 'lqx-test', root])
  if (ok) await exec('umount', [root])
  await rm(root, { recursive: true })
  return ok
})()

const makePool = async (uploadIdleMs = 30_000) =>
  createDirPool({ root: await makeRoot(), requireMount: false, uploadIdleMs })

/** Checks the result independently: qemu-img's description of a file. */
const inspect = async (path: string) => JSON.parse((await exec('qemu-img', ['info', '--output=json', path])).stdout)

describe.runIf(hasQemuImg)('directory pool', () => {
  poolContract(() => makePool())

  it('creates qcow2 files that qemu-img accepts', async () => {
    const pool = await makePool()
    const id = newId()
    await pool.createVolume(id, 8 * MIB, never)
    expect(await inspect(pool.volumePath(id))).toMatchObject({
      format: 'qcow2',
      'virtual-size': 8 * MIB,
      'cluster-size': 65536,
      'format-specific': { data: { compat: '1.1', 'lazy-refcounts': false, 'extended-l2': false } },
    })
  })

  it('allocates all of the space of a thick volume, also for a copy and when it grows', async () => {
    const pool = await makePool()
    const [id, copyId] = [newId(), newId()]
    const allocated = async (volumeId: string) => (await inspect(pool.volumePath(volumeId)))['actual-size']
    await pool.createVolume(id, 8 * MIB, never, 'thick')
    expect(await allocated(id)).toBeGreaterThanOrEqual(8 * MIB)
    const disk = { ...pool.currentFile({ id }), virtualSizeBytes: 8 * MIB }
    await pool.copyToVolume(disk, copyId, 12 * MIB, () => {}, never, 'thick')
    expect(await allocated(copyId)).toBeGreaterThanOrEqual(12 * MIB)
    await pool.growVolume({ id, config: { provisioning: 'thick' } }, 16 * MIB)
    expect(await allocated(id)).toBeGreaterThanOrEqual(16 * MIB)
  })

  it('copies the content of a raw image byte by byte', async () => {
    const root = await makeRoot()
    const pool = createDirPool({ root, requireMount: false })
    const content = randomBytes(3 * MIB)
    const [uploadId, imageId, volumeId] = [newId(), newId(), newId()]
    await pool.appendUpload(uploadId, 0, content.length, body([content]))
    await pool.promoteUpload(uploadId, imageId)
    await copyImage(pool, imageId, volumeId, 5 * MIB, () => {}, never)
    const raw = join(root, 'back.raw')
    await exec('qemu-img', ['convert', '-f', 'qcow2', '-O', 'raw', pool.volumePath(volumeId), raw])
    const back = await readFile(raw)
    expect(back.length).toBe(5 * MIB)
    expect(back.subarray(0, content.length).equals(content)).toBe(true)
    expect(await inspect(pool.volumePath(volumeId))).not.toHaveProperty('backing-filename')
  })

  it.each([
    ['vmdk', ['-o', 'subformat=streamOptimized']],
    ['vpc', ['-o', 'subformat=fixed,force_size=on']],
    ['qcow2', []],
    ['raw', []],
  ])('copies a disk (%s) out of an archive', async (format, how) => {
    const root = await makeRoot()
    const pool = createDirPool({ root, requireMount: false })
    const content = randomBytes(3 * MIB)
    content.writeUInt16BE(0x55aa, 510)
    const [disk, raw] = [join(root, 'disk'), join(root, 'raw')]
    await writeFile(raw, content)
    await exec('qemu-img', ['convert', '-f', 'raw', '-O', format, ...how, raw, disk])
    const archive = tar({ 'vm.ovf': 'text', disk: await readFile(disk) })
    const [id, volumeId] = [newId(), newId()]
    await pool.appendUpload(id, 0, archive.length, body([archive]))
    const part = { position: 3 * 512, sizeBytes: (await stat(disk)).size }
    const options = { freeSpace: { sizeBytes: 9 * MIB, writtenBytes: 9 * MIB }, progress: () => {}, signal: never }
    const found = await pool.foreignDisk({ folder: 'uploads', id, part }, options)
    await pool.copyToVolume(found, volumeId, found.virtualSizeBytes, () => {}, never)
    await exec('qemu-img', ['convert', '-f', 'qcow2', '-O', 'raw', pool.volumePath(volumeId), raw])
    expect((await readFile(raw)).equals(content)).toBe(true)
    const tight = { ...options, freeSpace: { ...options.freeSpace, writtenBytes: MIB } }
    await expect(pool.foreignDisk({ folder: 'uploads', id, part }, tight)).rejects.toMatchObject({ code: 'no_space' })
  })

  it.each(['qcow2', 'vmdk'] as const)('packs a volume with all of its backing files into one %s', async format => {
    const root = await makeRoot()
    const pool = createDirPool({ root, requireMount: false })
    const [volumeId, fileId, raw] = [newId(), newId(), join(root, 'back.raw')]
    await pool.createVolume(volumeId, 4 * MIB, never)
    const base = pool.volumePath(volumeId)
    await exec('qemu-io', ['-f', 'qcow2', '-c', 'write -P 1 0 1M', base])
    const top = join(root, 'top.qcow2')
    await exec('qemu-img', ['create', '-q', '-f', 'qcow2', '-F', 'qcow2', '-b', base, top])
    await exec('qemu-io', ['-f', 'qcow2', '-c', 'write -P 2 512k 1M', top])
    const options = { freeSpace: { sizeBytes: 9 * MIB, writtenBytes: 9 * MIB }, progress: () => {}, signal: never }
    const { virtualSizeBytes, key } = await pool.packDisk({ path: top, format: 'qcow2' }, fileId, format, options)
    expect(virtualSizeBytes).toBe(4 * MIB)
    const stored = await readFile(join(root, 'uploads', `${fileId}.part`))
    const packed = join(root, 'packed')
    await writeFile(packed, key === undefined ? stored : cipherAt(key, 0).update(stored))
    await exec('qemu-img', ['convert', '-f', format, '-O', 'raw', packed, raw])
    const content = Buffer.concat([Buffer.alloc(MIB / 2, 1), Buffer.alloc(MIB, 2), Buffer.alloc(2.5 * MIB)])
    expect((await readFile(raw)).equals(content)).toBe(true)
    const tight = { ...options, freeSpace: { ...options.freeSpace, writtenBytes: MIB } }
    const refused = pool.packDisk({ path: top, format: 'qcow2' }, newId(), format, tight)
    await expect(refused).rejects.toMatchObject({ code: 'no_space' })
    expect(await pool.listUploadIds()).toEqual([fileId])
  })

  it('accepts a real qcow2 upload and refuses a damaged one', async () => {
    const root = await makeRoot()
    const pool = createDirPool({ root, requireMount: false })
    const made = join(root, 'made.qcow2')
    await exec('qemu-img', ['create', '-q', '-f', 'qcow2', made, '8M'])
    const good = await readFile(made)
    const send = async (content: Buffer) => {
      const id = newId()
      await pool.appendUpload(id, 0, content.length, body([content]))
      return id
    }
    expect(await pool.diskInfo({ folder: 'uploads', id: await send(good) }, never)).toMatchObject({
      format: 'qcow2',
      virtualSizeBytes: 8 * MIB,
      refersToOtherFiles: false,
    })
    const broken = pool.diskInfo({ folder: 'uploads', id: await send(good.subarray(0, 4096)) }, never)
    await expect(broken).rejects.toMatchObject({ code: 'verification_failed' })
  })

  it('reports which firmware boots the disk in a qcow2 file, also in compressed ones', async () => {
    const root = await makeRoot()
    const pool = createDirPool({ root, requireMount: false })
    const disk = Buffer.alloc(2 * MIB)
    disk.fill(1, 0, 440)
    disk.writeUInt16BE(0x55aa, 510)
    disk[446 + 4] = 0xef
    await writeFile(join(root, 'disk.raw'), disk)
    for (const options of [[], ['-c']]) {
      const made = join(root, 'made.qcow2')
      await exec('qemu-img', ['convert', ...options, '-f', 'raw', '-O', 'qcow2', join(root, 'disk.raw'), made])
      const [id, content] = [newId(), await readFile(made)]
      await pool.appendUpload(id, 0, content.length, body([content]))
      expect(await pool.bootFirmwareOf({ folder: 'uploads', id }, never)).toEqual(['uefi', 'bios'])
    }
  })

  it('never opens the data file that an upload names', async () => {
    const root = await makeRoot()
    const pool = createDirPool({ root, requireMount: false })
    const secret = join(root, 'secret')
    await writeFile(secret, randomBytes(MIB))
    const made = join(root, 'made.qcow2')
    await exec('qemu-img', ['create', '-q', '-f', 'qcow2', '-o', `data_file=${secret}`, made, '1M'])
    const id = newId()
    const content = await readFile(made)
    await pool.appendUpload(id, 0, content.length, body([content]))
    await rm(secret)
    // qemu-img would fail because of the missing data file: the result shows that it was not used.
    expect(await pool.diskInfo({ folder: 'uploads', id }, never)).toMatchObject({ refersToOtherFiles: true })
  })

  it('never opens the parent that a VMware disk names only where QEMU looks', async () => {
    const root = await makeRoot()
    const pool = createDirPool({ root, requireMount: false })
    const [parent, child, raw] = [join(root, 'parent.vmdk'), join(root, 'child.vmdk'), join(root, 'raw')]
    await writeFile(raw, Buffer.alloc(MIB, 'secret'))
    await exec('qemu-img', ['convert', '-f', 'raw', '-O', 'vmdk', raw, parent])
    await exec('qemu-img', ['create', '-q', '-f', 'vmdk', '-F', 'vmdk', '-b', parent, child])
    const made = await readFile(child)
    // The header refers to a harmless description at the end; QEMU reads the one after the header.
    made.writeBigUInt64LE(BigInt(Math.ceil(made.length / 512)), 28)
    const padding = Buffer.alloc((512 - (made.length % 512)) % 512)
    const harmless = Buffer.alloc(20 * 512)
    harmless.write('# Disk DescriptorFile\nCID=1\nparentCID=ffffffff\n')
    const content = Buffer.concat([made, padding, harmless])
    const [id, targetId] = [newId(), newId()]
    await pool.appendUpload(id, 0, content.length, body([content]))
    const options = { freeSpace: { sizeBytes: 9 * MIB, writtenBytes: 9 * MIB }, progress: () => {}, signal: never }
    await pool.convertUpload(id, targetId, { how: 'convert', format: 'vmdk' }, options)
    await exec('qemu-img', ['convert', '-f', 'qcow2', '-O', 'raw', join(root, 'uploads', `${targetId}.part`), raw])
    expect((await readFile(raw)).includes('secret')).toBe(false)
  })

  it('ends the connection of a silent sender and keeps the data that it sent', async () => {
    const pool = await makePool(50)
    const silent = new Readable({ read() {} })
    silent.push(Buffer.alloc(5000))
    const id = newId()
    expect(await pool.appendUpload(id, 0, 10_000, silent)).toEqual({ offset: 5000, end: 'broken' })
    expect(await pool.uploadOffset(id)).toBe(5000)
  })

  it('refuses all operations when its own disk is not mounted', async () => {
    const pool = createDirPool({ root: '/', requireMount: true })
    await expect(pool.space()).rejects.toMatchObject({ code: 'unavailable' })
    await expect(pool.createVolume(newId(), MIB, never)).rejects.toMatchObject({ code: 'unavailable' })
    const upload = pool.appendUpload(newId(), 0, 10, body([Buffer.alloc(10)]))
    await expect(upload).rejects.toMatchObject({ code: 'unavailable' })
  })

  it('ignores files of others', async () => {
    const root = await makeRoot()
    const pool = createDirPool({ root, requireMount: false })
    await pool.space()
    await writeFile(join(root, 'volumes', 'lost+found'), '')
    await writeFile(join(root, 'volumes', `${newId()}.txt`), '')
    expect(await pool.listVolumeIds()).toEqual([])
  })

  it('refuses to grow a volume that another process has locked for writing', async () => {
    const pool = await makePool()
    const id = newId()
    await pool.createVolume(id, 8 * MIB, never)
    const end = new AbortController()
    const socket = `${pool.volumePath(id)}.nbd`
    const holder = exec('qemu-nbd', ['-f', 'qcow2', '-k', socket, '-t', pool.volumePath(id)], {
      signal: end.signal,
    }).catch(() => {})
    await expect
      .poll(() =>
        stat(socket).then(
          () => true,
          () => false,
        ),
      )
      .toBe(true)
    await expect(pool.growVolume({ id }, 16 * MIB)).rejects.toMatchObject({ code: 'illegal_state' })
    end.abort()
    await holder
    await pool.growVolume({ id }, 16 * MIB)
    expect((await inspect(pool.volumePath(id)))['virtual-size']).toBe(16 * MIB)
  })

  describe('a volume with a snapshot', () => {
    /** Does what libvirt does: the current file stays as it is, and the VM continues in a new one. */
    const overlay = async (path: string, backing: string) => {
      await exec('qemu-img', ['create', '-q', '-f', 'qcow2', '-F', 'qcow2', '-b', backing, path])
      return { path, format: 'qcow2' } as const
    }
    const withTwo = async () => {
      const root = await makeRoot()
      const pool = createDirPool({ root, requireMount: false })
      const id = newId()
      await pool.createVolume(id, 8 * MIB, never)
      const made = pool.volumePath(id)
      const first = await overlay(join(root, 'volumes', `${id}.before-update`), made)
      const file = await overlay(join(root, 'volumes', 'nightly.qcow2'), first.path)
      return { pool, root, id, made, first, file, volume: { id, config: { file } } }
    }

    it('consists of all of its files', async () => {
      const { pool, made, first, file, volume } = await withTwo()
      expect(pool.currentFile(volume)).toEqual(file)
      const info = await pool.volumeInfo(volume)
      expect(info).toMatchObject({ virtualSizeBytes: 8 * MIB, files: [file.path, first.path, made] })
      const sizes = await Promise.all([made, first.path, file.path].map(async path => (await stat(path)).blocks * 512))
      expect(info?.allocatedBytes).toBe(sizes.reduce((sum, size) => sum + size))
      await rm(made)
      expect(await pool.volumeInfo(volume)).toMatchObject({ files: [file.path, first.path], missing: made })
      await rm(file.path)
      expect(await pool.volumeInfo(volume)).toBeUndefined()
    })

    it('grows where its VM writes', async () => {
      const { pool, made, file, volume } = await withTwo()
      await pool.growVolume(volume, 16 * MIB)
      expect((await inspect(file.path))['virtual-size']).toBe(16 * MIB)
      expect((await inspect(made))['virtual-size']).toBe(8 * MIB)
    })

    it('is deleted completely, with leftover files beside it, and nothing of others', async () => {
      const { pool, root, id, made, volume } = await withTwo()
      const other = newId()
      await pool.createVolume(other, MIB, never)
      await overlay(join(root, 'volumes', `${id}.given-up`), made)
      const clone = {
        id: newId(),
        config: { file: await overlay(join(root, 'volumes', 'a-clone'), pool.volumePath(other)) },
      }
      await pool.deleteVolume(volume)
      expect((await readdir(join(root, 'volumes'))).sort()).toEqual([`${other}.qcow2`, 'a-clone'].sort())
      await pool.deleteVolume(clone)
      expect(await readdir(join(root, 'volumes'))).toEqual([`${other}.qcow2`])
    })

    it('is recovered with the file that was written last', async () => {
      const { pool, id, made, first, file } = await withTwo()
      expect(await pool.findVolumes()).toEqual([{ id, config: { file } }])
      // A merge writes into the lower file, and leaves the upper one behind.
      await exec('qemu-img', ['rebase', '-u', '-f', 'qcow2', '-F', 'qcow2', '-b', made, first.path])
      await utimes(made, new Date(), new Date(Date.now() + 60_000))
      expect(await pool.findVolumes()).toEqual([{ id, config: { file: { path: made, format: 'qcow2' } } }])
    })

    it('is recovered without its link, with the newest of its numbered files', async () => {
      const root = await makeRoot()
      const pool = createDirPool({ root, requireMount: false })
      const id = newId()
      await pool.createVolume(id, 8 * MIB, never)
      const first = await pool.layers.ensurePermanentName({ id })
      const second = await pool.layers.nextFile(id)
      await pool.layers.add(first, second)
      await pool.layers.lead(id, second)
      expect(await pool.findVolumes()).toEqual([{ id, config: { file: second } }])
      await rm(pool.volumePath(id))
      // Copied last, by a tool that does not preserve modification times.
      await utimes(first.path, new Date(), new Date(Date.now() + 60_000))
      expect(await pool.findVolumes()).toEqual([{ id, config: { file: second } }])
      expect(await pool.volumeInfo({ id, config: { file: second } })).toMatchObject({ virtualSizeBytes: 8 * MIB })
    })

    it('follows no name that a guest wrote into a raw disk', async () => {
      const { pool, made, file } = await withTwo()
      const raw = { id: newId(), config: { file: { path: file.path, format: 'raw' as const } } }
      expect((await pool.volumeInfo(raw))?.files).toEqual([file.path])
      expect((await stat(made)).size).toBeGreaterThan(0)
    })
  })

  describe.runIf(canMount)('on a full file system', () => {
    it('is the pool on its own mount', async () => {
      const pool = createDirPool({ root: await mountTmpfs('4m'), requireMount: true })
      expect((await pool.space()).capacityBytes).toBe(4 * MIB)
    })

    it('keeps the received part of an upload', async () => {
      const pool = createDirPool({ root: await mountTmpfs('4m'), requireMount: true })
      const id = newId()
      const pieces = Array.from({ length: 100 }, () => randomBytes(64 * 1024))
      const { offset, end } = await pool.appendUpload(id, 0, 100 * 64 * 1024, body(pieces))
      expect(end).toBe('no-space')
      expect(offset).toBeGreaterThan(3 * MIB)
      expect((await stat(join(pool.volumePath(id), '..', '..', 'uploads', `${id}.part`))).size).toBe(offset)
      expect(
        Buffer.concat(pieces)
          .subarray(0, offset)
          .equals(await pool.readUpload({ folder: 'uploads', id }, 0, offset)),
      ).toBe(true)
    })

    it('leaves nothing of a volume behind', async () => {
      const root = await mountTmpfs('6m')
      const pool = createDirPool({ root, requireMount: true })
      const [uploadId, imageId] = [newId(), newId()]
      await pool.appendUpload(uploadId, 0, 4 * MIB, body([randomBytes(4 * MIB)]))
      await pool.promoteUpload(uploadId, imageId)
      const copy = copyImage(pool, imageId, newId(), 4 * MIB, () => {}, never)
      await expect(copy).rejects.toMatchObject({ code: 'no_space' })
      expect(await readdir(join(root, 'volumes'))).toEqual([])
      await truncate(pool.imagePath(imageId), 0)
      await writeFile(join(root, 'filler'), randomBytes(6 * MIB)).catch(() => {})
      await expect(pool.createVolume(newId(), MIB, never)).rejects.toMatchObject({ code: 'no_space' })
      expect(await readdir(join(root, 'volumes'))).toEqual([])
    })
  })
})
