import { imagesStage } from '../system/stages/images.ts'
import { automaticUnlockStage } from '../system/stages/unlocking-automatically.ts'
import { onKernelHost } from './lab/suite.ts'
import { encryptedPoolsStage } from './stages/encrypted-pools.ts'

onKernelHost({
  title: 'a host with encrypted pools',
  name: 'encrypted-pools',
  stages: [imagesStage, encryptedPoolsStage, automaticUnlockStage],
})
