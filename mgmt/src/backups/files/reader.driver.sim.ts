import { ApiError } from '../../core/api/errors.ts'
import { archiveOf } from './archive.sim.ts'
import type { Reader, ReaderDriver } from './reader.driver.ts'
import type { Entry } from './reader.parse.ts'

/** Every simulated guest has these files on its first disk, and an encrypted partition. */
const FILES = new Map([
  ['/etc/fstab', '/dev/vda1 / ext4 defaults 0 1\n'],
  ['/etc/hosts', '127.0.0.1 localhost\n'],
  ['/srv/anna/Q3 report <final>.txt', 'Revenue is up.\n'],
  ['/var/www/index.html', '<h1>It works</h1>\n'],
  ...Array.from({ length: 250 }, (_, day) => [`/var/log/access-${day + 1}.log`, 'GET / 200\n'] as const),
])

const below = (path: string) => {
  const prefix = path.replace(/\/?$/, '/')
  return [...FILES.keys()].filter(each => each.startsWith(prefix)).map(each => each.slice(prefix.length))
}

function entryAt(path: string): Entry {
  const content = FILES.get(path)
  if (content === undefined && below(path).length === 0)
    throw new ApiError('not_found', 'The backup has no such file or folder.')
  return {
    name: Buffer.from(path.slice(path.lastIndexOf('/') + 1)),
    type: content === undefined ? 'folder' : 'file',
    sizeBytes: content?.length ?? 0,
    modifiedAt: '2026-01-15T09:30:00.000Z',
    linkTarget: Buffer.alloc(0),
  }
}

const within = (folder: Buffer, name: string) => `${folder}/${name}`.replace('//', '/')

const files: Pick<Reader, 'stat' | 'list' | 'read'> = {
  stat: async (_, path) => entryAt(String(path)),
  async list(_, path) {
    const names = new Set(below(String(path)).map(each => each.replace(/\/.*/, '')))
    return { entries: Array.from(names, name => entryAt(within(path, name))), truncated: false }
  },
  async *read(_, path, format) {
    const contentOf = (file: string) => Buffer.from(FILES.get(file) ?? '')
    const member = (name: string) => ({
      name: `${entryAt(String(path)).name}/${name}`.replace(/^\//, ''),
      content: contentOf(within(path, name)),
    })
    yield format === 'file' ? contentOf(String(path)) : archiveOf(format, below(String(path)).map(member))
  },
}

export function createSimReaders(): ReaderDriver {
  const ends = new Map<string, () => void>()
  return {
    async open(id, { disks }) {
      const { promise: ended, resolve } = Promise.withResolvers<void>()
      ends.set(id, resolve)
      const fileSystems = disks.slice(0, 1).flatMap(({ name, sizeBytes }) =>
        [
          { id: 'vda1', name: `${name}, partition 1`, type: 'ext4', label: 'system', problem: null },
          { id: 'vda2', name: `${name}, partition 2`, type: 'crypto_LUKS', label: '', problem: 'It is encrypted.' },
        ].map(each => ({ ...each, sizeBytes: sizeBytes / 2 })),
      )
      return { ...files, fileSystems, ended }
    },
    async close(id) {
      ends.get(id)?.()
      ends.delete(id)
    },
    opened: async () => [...ends.keys()],
  }
}
