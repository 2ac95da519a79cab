import { addStorageSwitch } from '../containers/lab/switches.ts'
import { imagesStage } from '../system/stages/images.ts'
import { onKernelHost } from './lab/suite.ts'
import { cephStage } from './stages/ceph.ts'
import { cephClientStage } from './stages/ceph-client.ts'

onKernelHost({ title: 'a host with Ceph', name: 'ceph', stages: [imagesStage, cephStage, cephClientStage] }, async () =>
  addStorageSwitch(),
)
