import { join } from 'node:path'
import { writeCollection } from './ansible/package.ts'
import { writeLqxPackage } from './cli/package.ts'
import { writeProviderMirror } from './terraform/package.ts'

/** Writes what every host offers for download into the directory of the UI, whose files are public. */
const [directory = 'build/ui'] = process.argv.slice(2)
await writeLqxPackage(join(directory, 'downloads'))
await writeCollection(join(directory, 'downloads'))
await writeProviderMirror(join(directory, 'terraform/mirror'))
