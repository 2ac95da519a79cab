import { join } from 'node:path'
import { noticesOf, writeNotices } from '../mgmt/scripts/notices.ts'
import { writeCollection } from './ansible/package.ts'
import { LIBRARIES } from './cli/bundle.ts'
import { writeLqxPackage } from './cli/package.ts'
import { writeProviderMirror } from './terraform/package.ts'
import { writeProviderReference } from './terraform/reference.ts'

/** Writes what every host offers for download into the directory of the UI, whose files are public. */
const [directory = 'build/ui'] = process.argv.slice(2)
await writeLqxPackage(join(directory, 'downloads'))
await writeCollection(join(directory, 'downloads'))
const ofProvider = await writeProviderMirror(join(directory, 'terraform/mirror'))
await writeProviderReference(join(directory, 'terraform'))
const ofLqx = noticesOf(
  join(import.meta.dirname, '..'),
  LIBRARIES.map(name => `node_modules/${name}`),
)
writeNotices(join(directory, 'notices/automation.json'), [...ofLqx, ...ofProvider])
