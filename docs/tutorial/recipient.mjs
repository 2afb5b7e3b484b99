// The deprecated path of this sample.
import '../samples/tutorial/recipient.mjs';
