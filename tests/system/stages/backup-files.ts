import { spawnSync } from 'node:child_process'
import { describe, expect, it } from 'vitest'
import type { Backup } from '../../../mgmt/src/backups/catalog/backup.schema.ts'
import type { BackupFile, FileRestore } from '../../../mgmt/src/backups/files/file.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { until } from '../../lib/wait.ts'
import type { BackupRequests } from '../backup-requests.ts'
import { buildGuest, guestImage } from '../guest-images.ts'
import { SERVICE, waitForRestart } from '../kill-service.ts'

const SLOW_MS = 900_000
const NUMBERS = `${Array.from({ length: 700_000 }, (_, at) => at + 1).join('\n')}\n`
const bsdtar = (input: Buffer, ...args: string[]) =>
  spawnSync('bsdtar', ['-f', '-', ...args], { input, env: { ...process.env, LC_ALL: 'C.UTF-8' } }).stdout.toString()

/** Single files, from the disk of `tests/fixtures/guests/file-systems`. */
export function backupFilesStage(backups: BackupRequests, { onlyReading = false } = {}): void {
  describe('a backup that is opened for its files', { timeout: SLOW_MS }, () => {
    const { context } = backups
    let backup: Backup
    let restore: FileRestore
    const browse = () => backups.post(`${backups.pathOf(backup)}/actions/browse`)
    const urlOf = (what: string, query: Record<string, string>) =>
      `/api/v1/file-restores/${restore.id}/${what}?${new URLSearchParams({ fileSystem: 'vda1', ...query })}`
    const list = async (path: string) =>
      (await context.api.get<{ items: BackupFile[] }>(urlOf('files', { path }))).items
    const download = (query: Record<string, string>) =>
      context.api.call('GET', urlOf('content', query), { timeoutMs: SLOW_MS })
    const readers = async () => (await context.virsh('list --all --name')).match(/file-restore-\w+/g) ?? []
    const nothingIsLeft = () =>
      until('nothing is left', async () => (await backups.leftovers()) === '' && (await readers()).length === 0, {
        deadlineMs: context.taskMs,
      })
    const close = async (id: string) => {
      expect((await context.api.call('DELETE', `/api/v1/file-restores/${id}`, { timeoutMs: SLOW_MS })).status).toBe(204)
      await nothingIsLeft()
    }

    it('is read by a VM without network, which finds partitions and logical volumes', async () => {
      await buildGuest('file-systems')
      const { id: imageId } = await guestImage(context, {
        name: 'file-systems',
        kind: 'disk',
        path: GUESTS.fileSystems,
      })
      const vm = await context.createVm({ name: 'files', disks: [{ sizeGiB: 1, imageId, bus: 'virtio' }] })
      backup = await backups.backUp(vm.id)
      await backups.removeVm(vm.id)
      const { id } = await backups.done(browse(), SLOW_MS)
      restore = await context.api.get<FileRestore>(`/api/v1/file-restores/${id}`)
      expect(restore.fileSystems).toMatchObject([
        { name: expect.stringMatching(/^files.*, partition 1$/), type: 'ext4', label: 'system', problem: null },
        { type: 'vfat', label: 'BOOT', problem: null, sizeBytes: 16 * 1024 ** 2 },
        { type: 'ntfs', label: 'Windows', problem: null },
        { type: 'btrfs', label: 'fedora', problem: null },
        { type: 'crypto_LUKS', problem: 'It is encrypted.' },
        { name: 'Logical volume my-group/data', type: 'xfs', label: 'data', problem: null },
      ])
      expect(await context.virsh(`domiflist ${restore.id}`)).toBe('')
      expect(await readers()).toHaveLength(1)
    })

    it('has the files of each file system', async () => {
      for (const { id, label } of restore.fileSystems.filter(({ problem }) => problem === null))
        expect(String((await download({ fileSystem: id, path: '/hello.txt' })).bytes)).toBe(`${label}\n`)
      const [large, small] = await Promise.all([download({ path: '/numbers' }), download({ path: 'etc/hostname' })])
      expect([String(large.bytes) === NUMBERS, String(small.bytes)]).toEqual([true, 'web\n'])
    })

    if (onlyReading) {
      it('leaves nothing when it is closed', () => close(restore.id))
      return
    }

    it('treats odd names as text, and follows no link', async () => {
      const odd = await list('/odd')
      const files = odd.filter(({ type }) => type === 'file')
      expect(odd.filter(each => !files.includes(each))).toMatchObject([{ name: 'empty' }, { type: 'special' }])
      const contents: string[] = []
      for (const { path } of files) contents.push((await download({ path })).bytes.toString())
      const names = ['%41', '-C', '..\\..\\up', '<img src=x>"; a=b', 'Grüße 100%.txt', 'caf\ufffd', 'two\nlines']
      expect(contents.sort()).toEqual(names)
      expect(files.map(({ name }) => name).sort()).toEqual(names.map(name => name.replace('\n', '\ufffd')))

      expect(await list('/')).toContainEqual(expect.objectContaining({ name: 'escape', linkTarget: '/proc' }))
      const statuses: number[] = []
      for (const path of ['/escape', '/escape/version', '/../../init', '/odd/pipe', '/missing'])
        statuses.push((await download({ path })).status)
      expect(statuses).toEqual([400, 400, 400, 400, 404])
    })

    it('packs folders as ZIP and tar', async () => {
      const zip = await download({ path: '/odd' })
      expect(zip.headers['content-disposition']).toContain('filename="odd.zip"')
      const members = bsdtar(zip.bytes, '-t').trim().split('\n')
      expect(members).toEqual(expect.arrayContaining(['odd/empty/', 'odd/-C', 'odd/.._.._up', 'odd/Grüße 100%.txt']))
      expect(members).not.toContain('odd/pipe')
      const tar = await download({ path: '/', format: 'tar' })
      expect(bsdtar(tar.bytes, '-xO', '--fast-read', 'etc/hostname')).toBe('web\n')
      expect(tar.bytes.includes(NUMBERS)).toBe(true)
    })

    it('leaves nothing when the service is killed', async () => {
      const pid = await context.run(SERVICE)
      await context.run(`kill -9 ${pid}`)
      await waitForRestart(context, pid)
      await nothingIsLeft()
    })

    if (process.env.FULL !== '1') return
    it('leaves nothing when it is closed while its VM boots', async () => {
      const { resourceId } = await browse()
      await until('its VM runs', async () => (await readers()).length === 1, { deadlineMs: SLOW_MS })
      await close(resourceId)
    })
  })
}
