import { newId } from '../../core/lib/id.ts'
import { logContract } from './log.contract.ts'
import { createJournalDriver } from './log.driver.journal.ts'

logContract(async () => ({ driver: createJournalDriver(), hostId: newId() }))
