export { KeyedBuckets, TokenBucket } from '../../lib/runtime/token-bucket.ts'
