import { getRawAsset } from 'node:sea'
import { launch } from './launcher.ts'

/** What the executable runs. The scripts are ASCII (`escapeToAscii`), so that each byte is a character. */
const scriptOf = (name: string) => Buffer.from(getRawAsset(name)).toString('latin1')

if (process.argv[2] === 'guard') launch(scriptOf('guard'))
else if (process.argv[2] === 'backup-worker') launch(scriptOf('backupWorker'))
else if (process.argv[2] === 'replication-worker') launch(scriptOf('replicationWorker'))
else if (process.argv[2] === 'tunnel') launch(scriptOf('tunnel'))
else if (process.argv[2] === 'vmdk-writer') launch(scriptOf('vmdkWriter'))
else if (process.argv[2] === 'parsers') launch(scriptOf('parsers'))
else if (process.argv[2] === 'lqx') {
  process.argv.splice(2, 1)
  launch(scriptOf('lqx'))
} else if (launch(scriptOf('script'), Buffer.from(getRawAsset('compiled'))).cachedDataRejected === true)
  process.emitWarning('what was compiled before does not fit, and is compiled again')
