import { spawnSync } from 'node:child_process'
import { existsSync, readlinkSync } from 'node:fs'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { encodeExtensionHead } from '../mgmt/src/host/extensions/extension-file.schema.ts'
import { KEYS } from '../mgmt/src/testing/update-bundle.ts'
import { ROOT } from './paths.ts'

const SCRIPT = join(ROOT, 'rootfs-overlay/usr/lib/limiquantix/extension')
const HASH = 'abcdef0123456789'.repeat(4)
const PARTITION = 'dev/disk/by-partuuid/abcdef01-2345-6789-abcd-ef0123456789'
/** Blocks of the root file system. */
const ROOT_BLOCKS = 3

let dir: string
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'extension-'))
  await put('usr/lib/os-release', 'IMAGE_VERSION=1.0.7\n')
  await put('cmdline', `quiet roothash=${HASH}\n`)
  await put('sys/class/block/dm-0/dm/name', 'state\n')
  await put('sys/class/block/dm-1/dm/name', 'root\n')
  await put('sys/class/block/dm-1/size', `${ROOT_BLOCKS * 8}\n`)
  await put('bin/losetup', `#!/bin/sh\necho "losetup $*" >>${dir}/log\necho /dev/loop5\n`, 0o755)
  await put('bin/udevadm', '#!/bin/sh\n', 0o755)
  await put('bin/systemd-sysext', `#!/bin/sh\necho "systemd-sysext $*" >>${dir}/log\n`, 0o755)
})
afterEach(async () => await rm(dir, { recursive: true }))

async function put(path: string, content: string | Buffer, mode = 0o644) {
  await mkdir(dirname(join(dir, path)), { recursive: true })
  await writeFile(join(dir, path), content, { mode })
}

const extension = (version: string, content = 'programs') =>
  Buffer.concat([
    encodeExtensionHead({ name: 'ceph', version, bytes: content.length, sha256: '0'.repeat(64) }, KEYS.privateKey),
    Buffer.from(content),
  ])
/** A partition with a root file system, and data after it. */
const partition = (behind: Buffer) => Buffer.concat([Buffer.alloc(ROOT_BLOCKS * 4096, 'root'), behind])

function run(verb: string) {
  const places = {
    DEV_DIR: 'dev',
    SYS_DIR: 'sys',
    USR_DIR: 'usr',
    RUN_DIR: 'run',
    STORE_DIR: 'store',
    CMDLINE: 'cmdline',
  }
  const env = Object.fromEntries(Object.entries(places).map(([name, path]) => [name, join(dir, path)]))
  return spawnSync('sh', [SCRIPT, verb, 'ceph'], {
    env: { ...env, PATH: `${dir}/bin:${process.env.PATH}` },
    encoding: 'utf8',
  })
}
const find = () => run('find').stdout.trim()
const log = () => readFile(join(dir, 'log'), 'utf8')

describe('the extension of the running version', () => {
  it('is after its root file system', async () => {
    await put(PARTITION, partition(extension('1.0.7')))
    expect(find()).toBe('available 1.0.7 8')
    expect(run('locate').stdout).toBe(`${join(dir, PARTITION)} ${ROOT_BLOCKS} 8\n`)
    expect(run('merge').status).toBe(0)
    expect(await log()).toContain(
      `--offset ${(ROOT_BLOCKS + 1) * 4096} --sizelimit 8 ${dir}/dev/limiquantix/extensions/ceph`,
    )
    expect(await log()).toContain('systemd-sysext refresh --no-reload --image-policy=root=signed')
    expect(readlinkSync(join(dir, 'run/extensions/ceph'))).toBe('/dev/loop5')
  })

  it('is on the medium that a live system was booted from', async () => {
    await put('cmdline', `roothash=${HASH} systemd.verity_root_data=/dev/disk/by-partuuid/medium limiquantix.live\n`)
    await put('dev/disk/by-partuuid/medium', partition(extension('1.0.7')))
    expect(find()).toBe('available 1.0.7 8')
  })

  it('may have been uploaded, and is preferred then', async () => {
    await put(PARTITION, partition(extension('1.0.7')))
    await put('store/1.0.7/ceph', extension('1.0.7', 'uploaded programs'))
    expect(find()).toBe('available 1.0.7 17')
    expect(run('locate').stdout).toBe(`${dir}/store/1.0.7/ceph 0 17\n`)
    run('merge')
    expect(await log()).toContain(`--offset 4096 --sizelimit 17 ${dir}/store/1.0.7/ceph`)
  })

  it.each([
    ['nothing', Buffer.alloc(0)],
    ['what an earlier version left', extension('1.0.6')],
    ['anything', Buffer.alloc(9000, '\x00\xff * `$(id)`')],
  ])('is not taken from %s', async (_, behind) => {
    await put(PARTITION, partition(behind))
    await put('store/1.0.6/ceph', extension('1.0.6'))
    expect(find()).toBe('missing')
    expect(run('locate')).toMatchObject({ status: 0, stdout: '' })
    expect(run('merge')).toMatchObject({ status: 1, stderr: expect.stringContaining('no extension ceph for version') })
  })
})

it('is active when its programs are there', async () => {
  await put(PARTITION, partition(extension('1.0.7')))
  await put('usr/lib/extension-release.d/extension-release.ceph', '')
  expect(find()).toBe('available 1.0.7 8')
  run('merge')
  expect(find()).toBe('active 1.0.7 8')
})

it('leaves nothing behind when systemd refuses it', async () => {
  await put(PARTITION, partition(extension('1.0.7')))
  await put('bin/systemd-sysext', '#!/bin/sh\nexit 1\n', 0o755)
  expect(run('merge').status).toBe(1)
  expect(existsSync(join(dir, 'run/extensions/ceph'))).toBe(false)
  expect(await log()).toContain('losetup --detach /dev/loop5')
})

it('is deactivated again', async () => {
  await put(PARTITION, partition(extension('1.0.7')))
  run('merge')
  expect(run('unmerge').status).toBe(0)
  expect(existsSync(join(dir, 'run/extensions/ceph'))).toBe(false)
  expect((await log()).trim().split('\n').slice(-2)).toEqual([
    'systemd-sysext refresh --no-reload',
    'losetup --detach /dev/loop5',
  ])
})
