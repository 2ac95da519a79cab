import { getRawAsset } from 'node:sea'
import { launch } from './launcher.ts'

/** What the executable runs. The script is ASCII (`escapeToAscii`), so that each byte is a character. */
const { cachedDataRejected } = launch(
  Buffer.from(getRawAsset('script')).toString('latin1'),
  Buffer.from(getRawAsset('compiled')),
)
if (cachedDataRejected === true) process.emitWarning('what was compiled before does not fit, and is compiled again')
