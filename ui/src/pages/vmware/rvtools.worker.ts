import { assessExport } from '../../../../automation/rvtools/read.ts'

self.onmessage = async ({ data: files }: MessageEvent<File[]>) =>
  self.postMessage(await assessExport(files).catch((error: Error) => new Error(error.message)))
