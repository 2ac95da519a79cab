import { imagesStage } from '../system/stages/images.ts'
import { networkStorageStage } from '../system/stages/network-storage.ts'
import { onKernelHost } from './lab/suite.ts'

onKernelHost({
  title: 'a host with storage servers',
  name: 'network-storage',
  stages: [imagesStage, networkStorageStage],
})
