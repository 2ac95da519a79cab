import { mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { exec } from '../system/exec.ts'
import { readFrom, saveOn, updatesOn } from './usb.files.ts'

const NAME = 'limiquantix-support-alpha-202601021504.tar.gz'
let drive: string
beforeEach(async () => {
  drive = await mkdtemp(join(tmpdir(), 'lqx-usb-'))
})
afterEach(async () => await rm(drive, { recursive: true }))
const never = new AbortController().signal
const incoming = (content: Readable, sizeBytes = 4) => ({ content, sizeBytes, name: NAME })
const save = (content: Readable, signal = never) => saveOn(drive, incoming(content), signal)
const failing = (error: Error) =>
  Readable.from(
    (async function* () {
      yield Buffer.from('ab')
      throw error
    })(),
  )

describe('a bundle on a USB drive', () => {
  it('is written completely, and replaces an incomplete earlier one', async () => {
    await writeFile(join(drive, `${NAME}.part`), 'a rest')
    await save(Readable.from([Buffer.from('abcd')]))
    expect(await readdir(drive)).toEqual([NAME])
    expect(await readFile(join(drive, NAME), 'utf8')).toBe('abcd')
    await expect(save(Readable.from([Buffer.from('efgh')]))).rejects.toThrow('already written')
    expect(await readFile(join(drive, NAME), 'utf8')).toBe('abcd')
  })

  it.each([
    ['full', Object.assign(new Error('x'), { code: 'ENOSPC' }), 'The USB drive is full. Nothing was left on it.'],
    ['broken', Object.assign(new Error('EIO: broken'), { code: 'EIO' }), 'EIO: broken'],
  ])('leaves nothing when in the middle it is %s', async (_, error, told) => {
    await expect(save(failing(error))).rejects.toThrow(told)
    expect(await readdir(drive)).toEqual([])
  })

  it('leaves nothing when it is cancelled', async () => {
    const stop = new AbortController()
    const endless = Readable.from(
      (async function* () {
        yield Buffer.from('ab')
        stop.abort()
        yield Buffer.from('cd')
      })(),
    )
    await expect(save(endless, stop.signal)).rejects.toThrow('Cancelled')
    expect(await readdir(drive)).toEqual([])
  })

  it('is not started without enough space, or with a path as its name', async () => {
    const content = Readable.from([Buffer.from('abcd')])
    await expect(saveOn(drive, incoming(content, Number.MAX_SAFE_INTEGER), never)).rejects.toThrow('not enough space')
    expect(content.destroyed).toBe(true)
    const file = { ...incoming(Readable.from(['abcd'])), name: '../elsewhere' }
    await expect(saveOn(drive, file, never)).rejects.toThrow('unexpected file name')
    expect(await readdir(drive)).toEqual([])
  })
})

describe('updates on a USB drive', () => {
  it('are regular files; links, pipes and directories are ignored', async () => {
    await writeFile(join(drive, 'good.lqxupdate'), 'x'.repeat(100_000))
    await symlink('/etc/passwd', join(drive, 'link.lqxupdate'))
    await exec('mkfifo', [join(drive, 'pipe.lqxupdate')])
    await exec('mkdir', [join(drive, 'folder.lqxupdate')])
    const found = await updatesOn(drive)
    expect(found.map(({ name, sizeBytes, head }) => [name, sizeBytes, head.length])).toEqual([
      ['good.lqxupdate', 100_000, 66 * 1024],
    ])
    await expect(text(readFrom(drive, 'link.lqxupdate', () => {}, never))).rejects.toThrow('ELOOP')
  })

  it('are read completely, with progress', async () => {
    await writeFile(join(drive, 'a.lqxupdate'), 'x'.repeat(3_000_000))
    const told: number[] = []
    const content = await text(readFrom(drive, 'a.lqxupdate', percent => told.push(percent), never))
    expect(content).toHaveLength(3_000_000)
    expect(told).toEqual([34, 69, 100])
  })
})
