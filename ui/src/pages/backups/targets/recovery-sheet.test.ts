import { expect, it } from 'vitest'
import { recoverySheet, type SheetPool } from './recovery-sheet.ts'
import type { LocationDraft } from './target-draft.ts'

const sheetOf = (source: SheetPool['source']) =>
  recoverySheet('vault', { type: 'pool' } as LocationDraft, 'secret', { name: 'nas', source, hostName: 'alpha' })

it.each<[SheetPool['source'], string[]]>([
  [{ type: 'nfs', server: 'nas.example', path: '/srv/vms' }, ['NFS export: nas.example:/srv/vms', 'choose NFS']],
  [
    { type: 'disk', disk: 'ata-A', mirrorDisk: 'ata-B', mirrored: true, encrypted: true },
    ['Host: alpha', 'by-id/ata-A', 'by-id/ata-B', 'Passphrase of the pool', 'Create pool'],
  ],
  [undefined, ['Host: alpha, on its system disk', 'Reinstall']],
])('says where the pool of a target is, and how to reach it again: %j', (source, texts) => {
  for (const text of [...texts, 'Directory: backups']) expect(sheetOf(source)).toContain(text)
})
