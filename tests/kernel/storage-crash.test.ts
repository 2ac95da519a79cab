import { fullPoolStage } from '../system/stages/full-pool.ts'
import { imagesStage } from '../system/stages/images.ts'
import { storageCrashStage } from '../system/stages/storage-crash.ts'
import { onKernelHost } from './lab/suite.ts'

onKernelHost({
  title: 'storage that is full, and after crashes',
  name: 'storage-crash',
  stages: [imagesStage, fullPoolStage, storageCrashStage],
})
