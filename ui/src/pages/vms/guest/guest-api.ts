import { api, fetchBlob } from '../../../api/client.ts'

/** Actions of the guest agent in a VM. All throw `ApiFailure`. */
export const guestApi = {
  run: (vmId: string, command: string) =>
    api('POST', '/vms/{id}/guest/actions/run', { params: { id: vmId }, body: { command } }),
  setPassword: (vmId: string, user: string, password: string) =>
    api('POST', '/vms/{id}/guest/actions/set-password', { params: { id: vmId }, body: { user, password } }),
  addSshKeys: (vmId: string, user: string, sshKeys: string[]) =>
    api('POST', '/vms/{id}/guest/actions/add-ssh-keys', { params: { id: vmId }, body: { user, sshKeys } }),
  setTime: (vmId: string) => api('POST', '/vms/{id}/guest/actions/set-time', { params: { id: vmId } }),
  freeze: (vmId: string) => api('POST', '/vms/{id}/guest/actions/freeze', { params: { id: vmId }, body: {} }),
  thaw: (vmId: string) => api('POST', '/vms/{id}/guest/actions/thaw', { params: { id: vmId } }),
  readFile: (vmId: string, path: string) =>
    fetchBlob('GET', '/vms/{id}/guest/file', { params: { id: vmId }, query: { path } }),
  writeFile: (vmId: string, path: string, bytes: Blob) =>
    api('PUT', '/vms/{id}/guest/file', { params: { id: vmId }, query: { path }, body: bytes }),
}
