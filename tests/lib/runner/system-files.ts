import { globSync } from 'node:fs'
import { basename } from 'node:path'
import { inRepo } from '../paths.ts'
import { readRuns } from './run-log.ts'
import { schedule } from './schedule.ts'

/** Every `make test` runs this file, so it is never due. */
export const EVERY_TIME = 'appliance'

export const nameOf = (path: string) => basename(path, '.test.ts')
export const FILES = globSync(inRepo('tests/system/*.test.ts')).map(nameOf)

export const entriesOf = (files: readonly string[]) => schedule(files, readRuns())
export const due = () => entriesOf(FILES.filter(file => file !== EVERY_TIME))
