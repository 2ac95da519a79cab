/**
 * What the API no longer offers as the previous release did, in the words of `apiBreaks`. Each break needs a gain for
 * users, and its upgrade step in the changelog. Empty this list after a release.
 */
export const INTENDED_BREAKS: readonly string[] = [
  // The former name of `preview-import`.
  'POST /api/v1/vms/actions/read-ovf: gone',
  // Only hosts of 0.1.0 sent these.
  'PUT /api/v1/pools/{}/volumes/{}: gone',
  'PUT /api/v1/pools/{}/volumes/{}/layers: gone',
  'schema ReceiveVolumeLayerResponse: gone',
  'schema ReceiveVolumeResponse: gone',
  'schema VolumeFile: gone',
  // Every transfer is strict.
  'GET /api/v1/settings/security response.strictTransfers: gone',
  'PUT /api/v1/settings/security request.strictTransfers: gone',
  'PUT /api/v1/settings/security response.strictTransfers: gone',
]
