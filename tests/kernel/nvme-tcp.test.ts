import { imagesStage } from '../system/stages/images.ts'
import { nvmeTcpStage } from '../system/stages/nvme-tcp.ts'
import { onKernelHost } from './lab/suite.ts'

onKernelHost({ title: 'a host with an NVMe/TCP subsystem', name: 'nvme-tcp', stages: [imagesStage, nvmeTcpStage] })
