import { describe } from 'vitest'
import { encryptedPoolsStage } from './stages/encrypted-pools.ts'
import { imagesStage } from './stages/images.ts'
import { automaticUnlockStage } from './stages/unlocking-automatically.ts'
import { onSavedHost } from './suite.ts'

describe.runIf(process.env.FULL === '1')('encrypted pools', () => {
  const stages = [imagesStage, encryptedPoolsStage, automaticUnlockStage]
  onSavedHost({ title: 'on a host', name: 'encrypted-pools', stages })
})
