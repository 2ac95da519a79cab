import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll } from 'vitest'
import { engineContract } from './engine.contract.ts'
import { createSimBackupEngine } from './engine.driver.sim.ts'

const root = mkdtempSync(join(tmpdir(), 'lqx-backups-'))
afterAll(() => rmSync(root, { recursive: true }))

engineContract(createSimBackupEngine({ root }), root)
